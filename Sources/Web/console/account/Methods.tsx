import { Badge, Card, Loaded, MethodIcon, Page } from "../../design";
import { useCan } from "../access/session";
import { post } from "../api/client";
import { List } from "../api/objects";
import { PaymentMethodConfiguration as Configuration } from "../api/openapi";
import { useGet } from "../api/useGet";
import { Action } from "../parts/Action";
import { METHODS, MethodType } from "../parts/methods";
import { OfflineCard } from "./Offline";

const PATH = "/v1/payment_method_configurations";

interface Props {
  type: MethodType;
  configuration: Configuration;
  onDone: () => void;
}

function Switch({ type, configuration, onDone }: Props): JSX.Element {
  const [name] = METHODS[type];
  const next = configuration[type].display_preference.value === "on" ? "off" : "on";
  const values = { [`${type}[display_preference][preference]`]: next };
  return (
    <Action
      small
      label={`Switch ${next}`}
      title={`Switch ${name} ${next}`}
      onDone={onDone}
      run={(_, key) =>
        post(`${PATH}/${configuration.id}`, values, { key }).then(() => `${name} is ${next}.`)}
    >
      <p>
        {next === "on"
          ? "New payments offer it where their currency and amount fit."
          : "New payments no longer offer it. Payments in progress continue."}
      </p>
      {next === "on" && type === "sepa_debit" && (
        <p>
          A debit takes days: deliver only once its payment has succeeded. The payer can take the
          money back for eight weeks, and you cannot object.
        </p>
      )}
    </Action>
  );
}

function Method(props: Props): JSX.Element {
  const { type, configuration } = props;
  const [name, about] = METHODS[type];
  const { available, display_preference: { value }, has_link: hasLink } = configuration[type];
  const canSwitch = useCan("develop") && type !== "card";
  return (
    <li>
      <div>
        <p className="row">
          <MethodIcon type={type}><strong>{name}</strong></MethodIcon>
          <Badge tone={available ? "good" : "neutral"}>{value === "on" ? "On" : "Off"}</Badge>
        </p>
        <p className="soft">
          {about}.{!hasLink && " This gateway has no processor for it yet: ask its operator."}
        </p>
      </div>
      {canSwitch && <Switch {...props} />}
    </li>
  );
}

export function Methods(): JSX.Element {
  const found = useGet<List<Configuration>>(PATH);
  return (
    <Page
      title="Payment methods"
      lead="Customers can choose these methods, unless your server sets payment_method_types."
    >
      <Card>
        <Loaded from={found}>
          {({ data: [configuration] }) => (
            <ul className="items">
              {configuration && (Object.keys(METHODS) as MethodType[]).map((type) => (
                <Method key={type} {...{ type, configuration }} onDone={found.reload} />
              ))}
            </ul>
          )}
        </Loaded>
      </Card>
      <OfflineCard />
    </Page>
  );
}
