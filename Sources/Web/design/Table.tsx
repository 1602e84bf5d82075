import { MouseEvent, ReactNode } from "react";
import { Link, navigate } from "./router";

export interface Column<T> {
  title: string;
  cell: (row: T) => ReactNode;
  /** Aligned to the end, as numbers are. */
  end?: boolean;
  /** Takes the room that is left, and cuts longer text. One column of a table has it. */
  fill?: boolean;
  /** The smallest screen that shows the column. */
  from?: "tablet" | "desk";
  /** The title is only read aloud, as for a column of buttons. */
  untitled?: boolean;
}

interface TableProps<T> {
  label: string;
  columns: readonly Column<T>[];
  rows: readonly T[];
  rowKey: (row: T, index: number) => string | number;
  /** The page of a row: the first cell becomes a link, and the whole row can be clicked. */
  href?: (row: T) => string;
  /** Shown instead of a table without rows. */
  empty?: ReactNode;
}

function classOf<T>({ end, fill, from }: Column<T>): string {
  return [end && "end", fill && "fill", from && `from-${from}`].filter(Boolean).join(" ");
}

function open(event: MouseEvent, to: string): void {
  const isOnControl = (event.target as Element).closest("a, button, dialog");
  if (!isOnControl && !getSelection()?.toString()) navigate(to);
}

export function Table<T>(props: TableProps<T>): JSX.Element {
  const { label, columns, rows, rowKey, href, empty } = props;
  if (rows.length === 0 && empty) return <>{empty}</>;
  return (
    // It takes the focus, so that keys can scroll it where it is wider than the screen.
    <div className="table" role="group" aria-label={label} tabIndex={href ? undefined : 0}>
      <table aria-label={label}>
        <thead>
          <tr>
            {columns.map((column) => (
              <th key={column.title} scope="col" className={classOf(column)}>
                <span className={column.untitled ? "visually-hidden" : undefined}>
                  {column.title}
                </span>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, index) => (
            <tr
              key={rowKey(row, index)}
              className={href && "linked"}
              onClick={href && ((event) => open(event, href(row)))}
            >
              {columns.map((column, place) => (
                <td key={column.title} className={classOf(column)}>
                  {href && place === 0
                    ? <Link className="row-link" to={href(row)}>{column.cell(row)}</Link>
                    : column.cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
