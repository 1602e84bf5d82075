// Customers that fraud screening has linked, and the things that link them.
import { useMemo } from "react";
import { Badge, Card, Table } from "../design";
import { Answer, ViewProps } from "./answers";

const KINDS = {
  account: ["Customer", 2], card: ["Card", 1], device: ["Device", 3],
  address: ["IP address", 5], moment: ["Time of arrival", 4],
} as const;

interface Ring {
  nodes: { kind: keyof typeof KINDS; label: string; is_fraud: boolean }[];
  /** The places of a customer and of a thing in `nodes`. */
  edges: [number, number][];
}

const DISTANCE = 48;
const ROUNDS = 150;

/** Nodes repel each other and edges pull, as Fruchterman and Reingold have it. */
function layOut({ nodes, edges }: Ring): { x: number; y: number }[] {
  const points = nodes.map((_, at) => {
    const radius = DISTANCE * Math.sqrt(at + 1);
    return { x: radius * Math.cos(at * 2.4), y: radius * Math.sin(at * 2.4) };
  });
  const joined = new Set(edges.flatMap(([a, b]) => [a * nodes.length + b, b * nodes.length + a]));
  for (let round = ROUNDS; round > 0; round--) {
    points.forEach((point, one) => {
      let [x, y] = [-point.x / 10, -point.y / 3];
      points.forEach((far, other) => {
        const [dx, dy] = [point.x - far.x, point.y - far.y];
        const length = Math.max(Math.hypot(dx, dy), 1) / DISTANCE;
        const push = 1 / length ** 2 - (joined.has(one * nodes.length + other) ? length : 0);
        [x, y] = [x + dx * push, y + dy * push];
      });
      const share = Math.min(1, DISTANCE * round / ROUNDS / Math.hypot(x, y));
      [point.x, point.y] = [point.x + x * share, point.y + y * share];
    });
  }
  return points;
}

type RingProps = { ring: Ring } & Pick<ViewProps<never>, "customer">;

function RingCard({ ring, customer = (id) => <code>{id}</code> }: RingProps): JSX.Element {
  const points = useMemo(() => layOut(ring), [ring]);
  const nodes = ring.nodes.map((node, at) => {
    const number = ring.nodes.slice(0, at + 1).filter(({ kind }) => kind === node.kind).length;
    const [word, colour] = KINDS[node.kind];
    return { ...node, ...points[at], at, number, colour, name: `${word} ${number}` };
  });
  const customers = nodes.filter(({ kind }) => kind === "account");
  const reach = (axis: "x" | "y"): number =>
    Math.max(90, ...points.map((point) => Math.abs(point[axis]))) + 16;
  const [x, y] = [reach("x"), reach("y")];
  const links = (at: number): string =>
    ring.edges.filter(([one]) => one === at).map(([, to]) => nodes[to]?.name).join(", ");
  const title = `${customers.length} linked customers`;
  const reported = customers.filter((one) => one.is_fraud).length;
  return (
    <Card title={title} lead={reported > 0 && `${reported} reported as fraud, outlined in red.`}>
      <figure className="chart ring">
        <svg role="img" aria-label={title} viewBox={`${-x} ${-y} ${2 * x} ${2 * y}`}>
          {ring.edges.map(([a, b], at) => (
            <line key={at} x1={nodes[a]?.x} y1={nodes[a]?.y} x2={nodes[b]?.x} y2={nodes[b]?.y} />
          ))}
          {nodes.map((node) => (
            <g key={node.at} className={`colour-${node.colour} ${node.is_fraud ? "reported" : ""}`}>
              <title>{`${node.name} ${node.label}`}</title>
              <circle cx={node.x} cy={node.y} r={node.kind === "account" ? 12 : 8} />
              <text x={node.x} y={node.y} dy="0.35em" textAnchor="middle">{node.number}</text>
            </g>
          ))}
        </svg>
        <figcaption>
          {Object.values(KINDS).map(([word, colour]) => (
            <span key={word} className={`chart-key colour-${colour}`}>{word}</span>
          ))}
        </figcaption>
      </figure>
      <Table
        label={title}
        rows={customers}
        rowKey={({ at }) => at}
        columns={[
          { title: "Customer", cell: (one) => <>{one.number} {customer(one.label)}</> },
          { title: "Report", cell: (one) => one.is_fraud && <Badge tone="bad">Fraud</Badge> },
          { title: "Linked by", cell: ({ at }) => links(at) },
        ]}
      />
    </Card>
  );
}

export function RingsView({ answer, customer }: ViewProps<Answer<Ring>>): JSX.Element {
  return <>{answer.data.map((ring, at) => <RingCard key={at} {...{ ring, customer }} />)}</>;
}
