// Controls with a label, a hint and an error, tied together for screen readers. All other
// properties go to the element.
import { ComponentPropsWithoutRef as PropsOf, ReactNode, useId } from "react";

interface Labels {
  label: string;
  hint?: ReactNode;
  error?: string;
}

function useLabels({ label, hint, error }: Labels) {
  const id = useId();
  const note = error ?? hint;
  const control = {
    id,
    className: "input",
    "aria-describedby": note ? `${id}note` : undefined,
    "aria-invalid": error ? true : undefined,
  };
  const around = (element: ReactNode): JSX.Element => (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      {element}
      {note && <p id={`${id}note`} className={error ? "field-error" : "field-hint"}>{note}</p>}
    </div>
  );
  return { control, around };
}

export function Field({ label, hint, error, ...rest }: Labels & PropsOf<"input">): JSX.Element {
  const { control, around } = useLabels({ label, hint, error });
  return around(<input {...control} {...rest} />);
}

export function TextArea(props: Labels & PropsOf<"textarea">): JSX.Element {
  const { label, hint, error, ...rest } = props;
  const { control, around } = useLabels({ label, hint, error });
  return around(<textarea rows={3} {...control} {...rest} />);
}

type Options = { options: readonly (readonly [value: string, label: string])[] };

export function Select(props: Labels & Options & PropsOf<"select">): JSX.Element {
  const { label, hint, error, options, ...rest } = props;
  const { control, around } = useLabels({ label, hint, error });
  return around(
    <select {...control} {...rest}>
      {options.map(([value, text]) => <option key={value} value={value}>{text}</option>)}
    </select>,
  );
}

export function Check({ label, ...rest }: { label: ReactNode } & PropsOf<"input">): JSX.Element {
  return <label className="check"><input type="checkbox" {...rest} />{label}</label>;
}
