// Parameters and fields, with their types, bounds and nested members.
import { useState } from "react";
import { Member, membersOf, resolved, Schema } from "./description";

/** A longer list, such as that of currencies, is folded. */
const SHOWN_VALUES_MAX = 12;

/** The description's only markup is code between backticks. */
export function Text({ text }: { text: string }): JSX.Element {
  const parts = text.split("`");
  return <>{parts.map((part, index) => (index % 2 ? <code key={index}>{part}</code> : part))}</>;
}

/** The forms that a value can take. */
function formsOf(schema: Schema): Schema[] {
  const whole = resolved(schema);
  return whole.anyOf && !whole.type ? whole.anyOf.flatMap(formsOf) : [whole];
}

function typeOf(schema: Schema): string {
  const names = formsOf(schema).flatMap(({ type = "string", items, maxLength }) => {
    if (maxLength === 0) return "empty";
    const list = items ? `array of ${typeOf(items)}` : "array";
    return [type].flat().map((one) => (one === "array" ? list : one));
  });
  return [...new Set(names)].join(" or ");
}

function boundsOf({ minimum, maximum, maxLength, maxItems, default: usual }: Schema): string[] {
  return [
    minimum !== undefined && `at least ${minimum}`,
    maximum !== undefined && `at most ${maximum}`,
    maxLength && `up to ${maxLength} characters`,
    maxItems && `up to ${maxItems} items`,
    usual !== undefined && `default ${String(usual)}`,
  ].filter((one): one is string => typeof one === "string");
}

/** Renders only once open, as objects refer to each other in circles. */
export function Fold(props: { title: string; content: () => JSX.Element }): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{props.title}</summary>
      {isOpen && props.content()}
    </details>
  );
}

function Row({ member, isRequest }: { member: Member; isRequest: boolean }): JSX.Element {
  const forms = formsOf(member.schema);
  const inner = forms.flatMap((form) => (form.items ? formsOf(form.items) : [form]));
  const nested = inner.filter((form) => membersOf(form).length > 0);
  // Each of several objects has its description in its own fold.
  const hasChoice = nested.length > 1;
  const described = [resolved(member.schema), ...(hasChoice ? [] : forms)];
  const text = described.find((one) => one.description)?.description;
  const values = inner.flatMap((form) => form.enum ?? ("const" in form ? [form.const] : []));
  const listed = <p><Text text={values.map((one) => `\`${String(one)}\``).join(", ")} /></p>;
  const facts = [typeOf(member.schema), ...forms.flatMap(boundsOf)];
  return (
    <li>
      <p>
        <code className="member-name">{member.name}</code>{" "}
        <span className="soft">{facts.join(", ")}</span>
        {isRequest && member.isRequired && <> <span className="required">required</span></>}
      </p>
      {text && <p><Text text={text} /></p>}
      {values.length > SHOWN_VALUES_MAX
        ? <Fold title={`${values.length} values`} content={() => listed} />
        : values.length > 0 && listed}
      {nested.map((form, index) => (
        <Fold
          key={index}
          title={hasChoice ? `Fields of form ${index + 1}` : "Fields"}
          content={() => (
            <>
              {hasChoice && form.description && <p><Text text={form.description} /></p>}
              <Members members={membersOf(form)} isRequest={isRequest} />
            </>
          )}
        />
      ))}
    </li>
  );
}

export function Members(props: { members: Member[]; isRequest?: boolean }): JSX.Element {
  return (
    <ul className="members">
      {props.members.map((member) => (
        <Row key={member.name} member={member} isRequest={props.isRequest ?? false} />
      ))}
    </ul>
  );
}

/** The fields of an answer, in each of its forms. */
export function Fields({ schema }: { schema: Schema }): JSX.Element {
  const forms = formsOf(schema);
  return <>{forms.map((form, index) => <Members key={index} members={membersOf(form)} />)}</>;
}
