// The controller's frame: it reads the entries from the fields' frames, and calls the API.

import {
  type Account, type Call, IntegrationError, intentOf, type Outcome, type Result, type Source,
  type StripeError, type Values,
} from "../stripe/messages";
import { pause, request } from "./api";
import { cancelChallenge, DONE_PATH, showChallenge } from "./challenge";
import { listen, tell, type TextName, type Texts } from "./content";
import { type Entries, neighbours } from "./neighbours";
import { NO_CARD_NUMBERS } from "./refusal";

/** A card's payment is `processing` only while an acquirer or a new leader is awaited. */
const PROCESSING_SECONDS_MAX = 30;

/** The payment page's words for the errors that a customer is meant to read. */
const MESSAGES: Record<string, TextName> = {
  insufficient_funds: "funds", test_mode_live_card: "testCard", expired_card: "expiredCard",
  incorrect_cvc: "badCode", invalid_cvc: "badCode", incorrect_number: "badNumber",
  invalid_number: "badNumber", invalid_expiry_month: "badExpiry", invalid_expiry_year: "badExpiry",
  processing_error: "retry", issuer_not_available: "retry", rate_limit: "tooMany",
  card_decline_rate_limit_exceeded: "tooMany",
  payment_intent_authentication_failure: "authentication",
  setup_intent_authentication_failure: "authentication",
  card_error: "declined", api_error: "busy", api_connection_error: "busy",
};

/** The same for other methods, also by the last part of the parameter. */
const METHOD_MESSAGES: Record<string, TextName> = {
  iban: "badIban", phone: "badPhone", tax_id: "badTaxId", rate_limit: "tooMany",
  payment_intent_payment_attempt_expired: "expired", card_error: "failed", api_error: "busy",
  api_connection_error: "busy", line1: "needsAddress",
};

/** The customer has read the mandate beside the field. The gateway notes address and browser. */
const MANDATE = { customer_acceptance: { type: "online", online: { infer_from_client: true } } };

/** The secrets of intents whose confirmation has ended without a result, and may have paid. */
const unresolved = new Set<string>();

/** Ends a call early with this outcome. */
class Stop {
  constructor(readonly outcome: Outcome) {}
}

/** One call of the shop. */
class Errand {
  /** Of the payment method, once that is known. */
  private type?: string;

  constructor(private account: Account, private texts: Texts) {}

  async run(call: Call): Promise<Result> {
    switch (call.name) {
      case "submit": {
        const entries = await this.read(call.group, (type) => type === "payment");
        return { selectedPaymentMethod: entries.type ?? "card" };
      }
      case "createPaymentMethod": {
        const entries = await this.entries(call.source);
        if (entries.savedCard) return { paymentMethod: entries.savedCard };
        if (entries.usesProcessorPage) throw new IntegrationError(NO_CARD_NUMBERS.message);
        const values: Values = { ...method(call.values, entries), rhythm: entries.rhythm };
        this.type = values.type;
        return { paymentMethod: await this.ask("POST", "payment_methods", values) };
      }
      case "createToken": {
        const entries = await this.entries(call.source);
        if (entries.usesProcessorPage) throw new IntegrationError(NO_CARD_NUMBERS.message);
        const card = { address_zip: entries.postalCode, ...call.values.card, ...cardOf(entries) };
        return { token: await this.ask("POST", "tokens", { card, rhythm: entries.rhythm }) };
      }
      case "retrieve":
        return named(await this.intent(call.secret));
      case "confirm":
        return this.confirm(call);
      case "handleAction": {
        const intent = await this.intent(call.secret);
        if (isWaiting(intent)) return this.finish(intent);
        throw new IntegrationError(`The intent requires no action: it is ${intent.status}.`);
      }
      case "checkout": {
        const page = await this.ask("GET", `payment_pages/${encodeURIComponent(call.session)}`);
        throw new Stop({ leave: page.url });
      }
    }
  }

  private async confirm(call: Call & { name: "confirm" }): Promise<Result> {
    const { secret, source } = call;
    const entries = await this.entries(source);
    const values: Values = { ...call.values, rhythm: entries.rhythm };
    if (entries.savedCard) {
      Object.assign(values, { payment_method: entries.savedCard.id, payment_method_data: null });
    } else if (source) {
      values.payment_method_data = method(values.payment_method_data, entries);
      values.setup_future_usage ??= entries.futureUsage;
      // A shop without a page to return to expects the result of a card in this one.
      if (entries.usesProcessorPage) values.return_url ||= doneAddress(this.texts);
    } else if (!values.payment_method && !values.payment_method_data) {
      // The shop's server has confirmed, and leaves the challenge to this call.
      const intent = await this.intent(secret);
      if (intent.status === "requires_action") {
        return call.handlesActions ? this.finish(intent) : named(intent);
      }
    }
    this.type = entries.savedCard ? "card" : values.payment_method_data?.type ?? call.type;
    if (this.type === "sepa_debit") values.mandate_data ??= MANDATE;
    if (this.type === "wechat_pay") {
      values.payment_method_options ??= { wechat_pay: { client: "web" } };
    }
    const send = () => this.intent(secret, "/confirm", values);
    const intent = await send().catch(async (reason) => {
      if (/^(api|idempotency)_/.test(reason.outcome?.result.error.type)) unresolved.add(secret);
      // A reload, or the way back from a processor's page, has left a challenge open.
      const isTaken = /_unexpected_state$/.test(reason.outcome?.result.error.code);
      let earlier = isTaken ? await this.intent(secret) : undefined;
      // An error would make the customer pay once more, in another way.
      const hasPaid = /^(succeeded|processing|requires_capture)$/.test(earlier?.status);
      if (earlier && hasPaid && unresolved.has(secret)) return earlier;
      if (!earlier || !isWaiting(earlier)) throw reason;
      if (!promptOf(earlier)) {
        earlier = await this.settled(await this.intent(secret, "/source_cancel"));
      }
      // A code or a processor's page was paid at the last moment, or a phone still asks.
      const isPaid = /^(succeeded|requires_capture)$/.test(earlier.status);
      if (!isPaid && !promptOf(earlier)) return send();
      this.type = undefined;
      return earlier;
    });
    unresolved.delete(secret);
    if (!call.handlesActions) return named(intent);
    return this.finish(intent, values.expand);
  }

  /** Leads an intent through the customer's step, to its result. */
  private async finish(first: Values, expand?: unknown): Promise<Result> {
    let intent = first;
    const secret: string = first.client_secret;
    const read = () => this.intent(secret, "", { expand });
    const action = first.next_action?.[first.next_action.type];
    if (action || first.status === "processing") this.type ??= await this.typeOf(first);
    const { type = "card" } = this;
    const instructions: string | undefined = action?.hosted_instructions_url ?? promptOf(first);
    const address: string | undefined = instructions ?? action?.url;
    if (address) {
      // The payment pages of processors, banks and wallets refuse frames.
      const staysHere = type === "card" || isDoneAddress(action?.return_url);
      if (!instructions && !staysHere) throw new Stop({ leave: address });
      const isOver = async () => {
        const now = await read().catch(() => first);
        if (now.status !== first.status) intent = now;
        return intent !== first;
      };
      const ending = await showChallenge(address, type, this.texts, isOver);
      if (ending === "closed" && instructions) {
        // The customer may have copied the code, or be typing the PIN: it stays payable.
        if (!(await isOver())) return named(first);
      } else if (ending !== "answered") {
        // The bank's answer may have come first.
        intent = await this.intent(secret, "/source_cancel").catch(read);
      }
    }
    // A debit takes days.
    if (type !== "sepa_debit") intent = await this.settled(intent, expand);
    // A slow processor has named the customer's step only now.
    if (!isWaiting(first) && isWaiting(intent)) return this.finish(intent, expand);
    if (!/^(requires_(payment_method|action)|canceled)$/.test(intent.status)) return named(intent);
    const unanswered = {
      type: "invalid_request_error", code: `${intent.object}_authentication_failure`,
    };
    const error = intent.last_payment_error ?? intent.last_setup_error ?? unanswered;
    const usual = this.isRegional ? "failed" : undefined;
    throw this.failure({ ...error, [intent.object]: intent }, usual);
  }

  /** Waits while an intent is `processing`. */
  private async settled(first: Values, expand?: unknown): Promise<Values> {
    let intent = first;
    const end = Date.now() + PROCESSING_SECONDS_MAX * 1000;
    while (intent.status === "processing" && Date.now() < end) {
      if (promptOf(intent) || intent.offline?.expires_at || intent.processing) break;
      await pause(1000);
      intent = await this.intent(first.client_secret, "", { expand }).catch(() => intent);
    }
    return intent;
  }

  private async typeOf(intent: Values): Promise<string | undefined> {
    const expanded = this.intent(intent.client_secret, "", { expand: ["payment_method"] });
    // A payment that is under way must not be reported as an error.
    const found = await (intent.next_action ? expanded : expanded.catch(() => intent));
    return found.payment_method?.type;
  }

  private get isRegional(): boolean {
    return !["card", "processor_page"].includes(this.type ?? "card");
  }

  /** Reads an intent, or with an action changes it. */
  private intent(secret: string, action = "", values: Values = {}): Promise<Values> {
    const { kind, id } = intentOf(secret) ?? {};
    const path = `${kind}_intents/${id}${action}`;
    return this.ask(action ? "POST" : "GET", path, { ...values, client_secret: secret });
  }

  private async ask(method: "GET" | "POST", path: string, values?: Values): Promise<Values> {
    const result = await request(this.account, method, path, values);
    if (result.error) throw this.failure(result.error);
    return result;
  }

  private failure(error: StripeError, usual?: TextName): Stop {
    const messages = this.isRegional ? METHOD_MESSAGES : MESSAGES;
    const part = /(\w+)]$/.exec(error.param)?.[1];
    const keys = [part, error.decline_code, error.code, error.type];
    const name = keys.map((key) => messages[key]).find(Boolean) ?? usual;
    const message = name ? this.texts[name] : error.message;
    return new Stop({ result: { error: { ...error, message } } });
  }

  private async entries(source?: Source): Promise<Entries> {
    if (!source) return {};
    const types = source.type === "cardNumber" ? [source.type, "cardExpiry", "cardCvc"] : [
      source.type,
    ];
    const entries = await this.read(source.group, (type) => types.includes(type));
    if (entries.savedCard || entries.usesProcessorPage || entries.type) return entries;
    if (entries.number && entries.expiry) return entries;
    throw new IntegrationError(
      source.type === "iban"
        ? "The iban Element has to be mounted, and ready."
        : "The Elements of the card's number and expiry have to be mounted, and ready.",
    );
  }

  /** Checks the fields of these types and the e-mail address, and joins their entries. */
  private async read(group: string, isWanted: (type: string) => boolean): Promise<Entries> {
    const order = ["linkAuthentication", "payment", "cardNumber", "cardExpiry", "cardCvc"];
    const fields = neighbours(this.account.key, group)
      .filter(({ type }) => isWanted(type) || (type === order[0] && isWanted("payment")))
      .sort((left, right) => order.indexOf(left.type) - order.indexOf(right.type));
    await Promise.all(fields.map(({ ready }) => ready));
    this.texts = fields[0]?.texts ?? this.texts;
    const error = fields.map((field) => field.validate()).find(Boolean);
    if (error) throw new Stop({ result: { error } });
    return Object.assign({}, ...fields.map((field) => field.entries()));
  }
}

function doneAddress({ language }: Texts): string {
  return `${location.origin}${DONE_PATH}?locale=${language}`;
}

function isDoneAddress(address?: string | null): boolean {
  return !!address?.includes(`${DONE_PATH}?`);
}

function named(intent: Values): Result {
  return { [intent.object === "setup_intent" ? "setupIntent" : "paymentIntent"]: intent };
}

/** The page for the wait while the customer's phone asks. */
function promptOf(intent: Values): string | undefined {
  return intent.prompt?.hosted_instructions_url;
}

function isWaiting(intent: Values): boolean {
  return intent.status === "requires_action" || !!promptOf(intent);
}

function cardOf({ number, expiry, code }: Entries): Values {
  const [month, year] = expiry?.split(" / ") ?? [];
  return number ? { number, exp_month: Number(month), exp_year: `20${year}`, cvc: code } : {};
}

/** The parameters of a payment method: the shop's, and the customer's entries. */
function method(values: Values | undefined, entries: Entries): Values {
  const given = values?.billing_details;
  const address = { postal_code: entries.postalCode, ...given?.address };
  const { holder, email, taxId, iban, phone, provider, line1, city, country } = entries;
  const type = entries.type ?? values?.type ?? "card";
  if (type !== "card") {
    // The customer's own entries come first: a mandate names the holder of the account.
    const billing_details = {
      ...given, name: holder ?? given?.name, email: email ?? given?.email,
      tax_id: taxId ?? given?.tax_id, address: line1 ? { line1, city, country } : given?.address,
    };
    const own = iban ? { iban } : phone ? { phone, provider } : values?.[type];
    return { ...values, type, [type]: own, billing_details };
  }
  const billing_details = { name: entries.name, email, ...given, address };
  if (entries.usesProcessorPage) return { type: "processor_page", billing_details };
  const card = entries.number ? cardOf(entries) : values?.card;
  return { ...values, type: "card", card, billing_details };
}

export function runController(texts: Texts): void {
  // There is one dialog, and a second click on the shop's button must not begin a second attempt.
  let isConfirming = false;
  listen(async (message) => {
    if (message.kind === "cancel") cancelChallenge();
    if (message.kind !== "call") return;
    const { account, id, call } = message;
    const confirms = call.name === "confirm" || call.name === "handleAction";
    if (confirms && isConfirming) {
      const mistake = "Another confirmation is in flight: wait for its result.";
      return tell({ kind: "outcome", id, outcome: { mistake } });
    }
    if (confirms) isConfirming = true;
    const outcome = await new Errand(account, texts).run(call).then(
      (result) => ({ result }),
      (reason) => (reason instanceof Stop ? reason.outcome : { mistake: `${reason.message}` }),
    );
    if (confirms) isConfirming = false;
    tell({ kind: "outcome", id, outcome });
  });
  tell({ kind: "loaded", title: texts.confirm });
}
