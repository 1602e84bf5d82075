import { ClusterNode } from "./types";
import { nodeState } from "./words";

const [WIDTH, HEIGHT, RADIUS] = [320, 200, 74];
/** Longer names would leave the picture. */
const NAME_MAX = 12;

function isCut(one: ClusterNode, other: ClusterNode): boolean {
  return one.state === "down" || other.state === "down"
    || one.cut_off_from.includes(other.name) || other.cut_off_from.includes(one.name);
}

/** All nodes on a ring, those of a region side by side, with a line for each connection. */
export function Connections({ nodes }: { nodes: ClusterNode[] }): JSX.Element {
  const regions = nodes.map(({ region }) => region);
  const points = [...nodes]
    .sort((one, other) => regions.indexOf(one.region) - regions.indexOf(other.region))
    .map((node, place) => {
      const angle = (2 * Math.PI * place) / nodes.length;
      const [dx, dy] = nodes.length > 1 ? [Math.sin(angle), -Math.cos(angle)] : [0, 0];
      return { node, dx, dy, x: WIDTH / 2 + dx * RADIUS * 1.2, y: HEIGHT / 2 + 6 + dy * RADIUS };
    });
  const lines = points.flatMap((from, place) =>
    points.slice(place + 1).map((to) => ({ from, to, cut: isCut(from.node, to.node) })));
  const cutCount = lines.filter(({ cut }) => cut).length;
  return (
    <figure className="ring">
      <svg viewBox={`0 0 ${WIDTH} ${HEIGHT}`} aria-hidden="true">
        {lines.map(({ from, to, cut }, place) => (
          <path
            key={place}
            className={cut ? "cut" : undefined}
            d={`M${from.x} ${from.y}L${to.x} ${to.y}`}
          />
        ))}
        {points.map(({ node, x, y, dx, dy }) => {
          const isAside = Math.abs(dx) > 0.1;
          return (
            <g key={node.name} className={`tone-${nodeState(node)[0]}`}>
              <circle cx={x} cy={y} r={7} />
              <text
                x={x + (isAside ? Math.sign(dx) * 13 : 0)}
                y={y + (isAside ? 4 + dy * 6 : dy > 0 ? 20 : -14)}
                textAnchor={!isAside ? "middle" : dx > 0 ? "start" : "end"}
              >
                {node.name.length > NAME_MAX ? `…${node.name.slice(1 - NAME_MAX)}` : node.name}
              </text>
            </g>
          );
        })}
      </svg>
      <figcaption>
        {lines.length === 0 ? "One node, without peers."
          : `${lines.length - cutCount} of ${lines.length} connections between nodes are up.`}
      </figcaption>
    </figure>
  );
}
