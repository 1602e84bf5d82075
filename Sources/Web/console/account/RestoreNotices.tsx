import { useEffect, useRef } from "react";
import { Check, Notice, formatFullTime } from "../../design";
import { useCan } from "../access/session";
import { post } from "../api/client";
import type { RestoreNotice, RestoreNoticeList } from "../api/openapi";
import { useGet } from "../api/useGet";
import { Action } from "../parts/Action";

const PATH = "/v1/restore_notices";

function Banner({ of, onDone }: { of: RestoreNotice; onDone: () => void }): JSX.Element {
  const { id, lost_period, renewals_resume_at, settings_as_of } = of;
  const run = async (_: unknown, key: string): Promise<string> => {
    await post(`${PATH}/${id}/confirm`, {}, { key });
    return "The restore is confirmed.";
  };
  const action = useCan("develop") && (
    <Action label="Confirm the restore" submit="Confirm" {...{ run, onDone }}>
      <p>
        Waiting renewals are then charged. If you have canceled a subscription during the wait, its
        renewal is held for your decision instead.
      </p>
      <Check name="checked" required
        label="I have repeated the lost cancellations and corrected the balances" />
    </Action>
  );
  return (
    <Notice tone="warn" action={action}>
      The gateway was restored from a backup. Changes from {formatFullTime(lost_period.start)} to
      {" "}{formatFullTime(lost_period.end)} may be lost. Compare them with your own records, and
      repeat lost cancellations. If a lost invoice included a debt or a credit, correct its
      customer’s balance. Earlier credits stay unused until you confirm.
      {settings_as_of < lost_period.start
        && ` Products, prices and fraud rules are as of ${formatFullTime(settings_as_of)}.`}
      {renewals_resume_at !== null
        && ` Unless you confirm, renewals wait until ${formatFullTime(renewals_resume_at)}.`}
    </Notice>
  );
}

/** Stands above every page. It looks again with each page, as polling would keep a session. */
export function RestoreNotices({ page }: { page: string }): JSX.Element {
  const { data, reload } = useGet<RestoreNoticeList>(PATH, { limit: 100 });
  const loaded = useRef(page);
  useEffect(() => {
    if (loaded.current !== page) reload();
    loaded.current = page;
  }, [page, reload]);
  const open = data?.data.filter(({ confirmed_at }) => confirmed_at === null) ?? [];
  return <>{open.map((one) => <Banner key={one.id} of={one} onDone={reload} />)}</>;
}
