// Turns what people type into the API's query language (docs/reference/api/search.md). A text can
// mean several things, as 4242 is the end of a card and an amount: each is a reading.
import { amountsOf, amountText, withAsciiDigits } from "../../design";

export interface Reading {
  label: string;
  source: "payment_intents" | "charges";
  query: string;
  /** No index serves it, so it is searched only if it is chosen. */
  isSlow: boolean;
}

/** The controls beside the text: a status word, and days as `2026-12-24`. Each may be empty. */
export type Narrowing = Record<"status" | "from" | "to", string>;

/** One meaning of a word, as a condition for each source that has the field. */
type Meaning = { label: string; isSlow?: boolean } & { [source in Reading["source"]]?: string };

const SOURCES = ["payment_intents", "charges"] as const;
/** Each reading can cost a search, and has a button. */
const READINGS_MAX = 4;
/** Their meanings multiply. */
const WORDS_MAX = 5;

export const quoted = (text: string): string => `"${text.replace(/["\\]/g, "\\$&")}"`;

/** Whether the text is written in the query language already. */
export const isQuery = (text: string): boolean =>
  /(^|\s)-?[\w.]+(\[.+\])?[:~]["']|(^|\s)(amount|created)[<>]=?\d/.test(text);

/** The condition of "order:17". */
export function metadataCondition(word: string): string | undefined {
  const [, key, value] = /^([^:\s]+):(\S.*)$/.exec(word) ?? [];
  return key && value && `metadata[${quoted(key)}]:${quoted(value)}`;
}

const inBoth = (label: string, condition: string): Meaning =>
  ({ label, payment_intents: condition, charges: condition });

const asText = (text: string): Meaning =>
  inBoth("name, email or reference", `text:${quoted(text)}`);

const WORDS = new Map<string, Meaning>([
  ["succeeded", inBoth("succeeded", 'status:"succeeded"')],
  ["failed", { label: "failed", charges: 'status:"failed"' }],
  ["declined", { label: "failed", charges: 'status:"failed"' }],
  ["refunded", { label: "refunded", charges: "-refunded:null" }],
  ["disputed", { label: "disputed", charges: 'disputed:"true"' }],
  ["uncaptured", { label: "uncaptured", payment_intents: 'status:"requires_capture"' }],
  ["incomplete", { label: "incomplete", payment_intents: 'status:"requires_payment_method"' }],
]);
const STATUS = /^(canceled|processing|requires_(action|capture|confirmation|payment_method))$/;
const BRAND = /^(visa|mastercard|amex|discover|diners|jcb|unionpay|maestro|elo|mir|troy)$/;
const SIGNS = new Map([["€", "eur"], ["£", "gbp"], ["₹", "inr"]]);

function isCurrency(word: string): boolean {
  if (!/^[a-z]{3}$/.test(word)) return false;
  // A browser names the currencies that it knows, and repeats other codes.
  const names = new Intl.DisplayNames("en", { type: "currency" });
  return names.of(word)?.toLowerCase() !== word;
}

function amountMeanings(word: string, named: string | undefined): Meaning[] {
  const currency = named ?? SIGNS.get(word.charAt(0));
  // Without a currency, one stands for each number of decimals.
  const units: [string, string][] = currency
    ? [[currency, ""]]
    : [["usd", ""], ["jpy", " without decimals"]];
  if (!currency && /[.,٫]\p{Nd}{3}$/u.test(word)) units.push(["kwd", " in mils"]);
  return distinct(units.flatMap(([code, note]) =>
    amountsOf(word, code).map((amount, _, all): Amount =>
      [amount, `${all.length > 1 ? amountText(amount, code) : word}${note}`])))
    .map(([amount, shown]) => inBoth(`amount ${shown}`, `amount:${amount}`));
}

/** The whole text as the console prints an amount of any currency, such as "1 234,50 zł". */
function printedAmounts(text: string): Amount[] {
  if (!/^\D{0,8}\d[\d\s.,'’٫٬]*\D{0,8}$/.test(withAsciiDigits(text))) return [];
  const intl = Intl as { supportedValuesOf?: (key: string) => string[] };
  return distinct(["usd", ...(intl.supportedValuesOf?.("currency") ?? [])].flatMap((code) =>
    amountsOf(text, code).map((amount): Amount => [amount, amountText(amount, code)])));
}

/** In minor units, and as its label shows it. */
type Amount = [minor: number, shown: string];

function distinct(amounts: Amount[]): Amount[] {
  return amounts.filter(([one], place) => amounts.findIndex(([other]) => other === one) === place);
}

function meanings(word: string, currency: string | undefined): Meaning[] {
  const lower = word.toLowerCase();
  const card = "payment_method_details.card";
  const known = WORDS.get(lower);
  const metadata = metadataCondition(word);
  if (known) return [known];
  if (STATUS.test(lower)) return [{ label: lower, payment_intents: `status:"${lower}"` }];
  if (BRAND.test(lower)) return [{ label: lower, charges: `${card}.brand:"${lower}"` }];
  if (lower === currency) return [inBoth(lower.toUpperCase(), `currency:"${lower}"`)];
  if (/^cus_\w+$/.test(word)) return [inBoth(`customer ${word}`, `customer:"${word}"`)];
  if (metadata) return [inBoth(`metadata ${word}`, metadata)];
  if (/.@./.test(word)) {
    return [
      asText(word),
      inBoth("receipt email", `receipt_email:${quoted(word)}`),
      { label: "cardholder's email", charges: `billing_details.email:${quoted(word)}` },
    ];
  }
  const digits = withAsciiDigits(word);
  const lastFour = { label: `card ending in ${word}`, charges: `${card}.last4:"${digits}"` };
  return [...(/^\d{4}$/.test(digits) ? [lastFour] : []), ...amountMeanings(word, currency)];
}

/** Each way to give every word one of its meanings. */
function meaningsOfWords(words: string[]): Meaning[][] {
  if (words.length > WORDS_MAX) return [];
  const currency = words.map((word) => word.toLowerCase()).find(isCurrency);
  return words.reduce<Meaning[][]>(
    (sofar, word) => sofar.flatMap((head) => meanings(word, currency).map((one) => [...head, one])),
    [[]],
  );
}

/** The likeliest first. */
function meaningsOfText(text: string): Meaning[][] {
  if (!text) return [[]];
  if (isQuery(text)) {
    return [
      [{ label: "query of payments", payment_intents: text }],
      [{ label: "query of charges", charges: text }],
    ];
  }
  // Spaces may stand between the groups of one amount.
  const isGrouped = /\d\s\d{3}(?!\d)/.test(withAsciiDigits(text));
  const ofWords = meaningsOfWords(text.split(/\s+/));
  const printed = isGrouped || ofWords.length === 0 ? printedAmounts(text) : [];
  const known = [
    ...printed.map(([amount, shown]) => [inBoth(`amount ${shown}`, `amount:${amount}`)]),
    ...ofWords,
  ].filter(sourceOf).slice(0, READINGS_MAX);
  if (known.length > 0) return [...known, [asText(text)]];
  const metadata = metadataCondition(text);
  if (metadata) return [[inBoth(`metadata ${text}`, metadata)], [asText(text)]];
  const part = inBoth("part of the description", `description~${quoted(text)}`);
  return [[asText(text)], ...(text.length < 3 ? [] : [[{ ...part, isSlow: true }]])];
}

/** The first source that has all fields. */
const sourceOf = (parts: Meaning[]): Reading["source"] | undefined =>
  SOURCES.find((source) => parts.every((part) => part[source]));

/** The condition on the start of a day, or of a later one, in the browser's time zone. */
function dayMeaning(sign: string, day: string, daysLater: number): Meaning | undefined {
  const start = new Date(`${day}T00:00`);
  const seconds = start.setDate(start.getDate() + daysLater) / 1000;
  return Number.isInteger(seconds) ? inBoth("", `created${sign}${seconds}`) : undefined;
}

/** The likeliest first; none if there is nothing to search for. */
export function readingsOf(text: string, { status, from, to }: Narrowing): Reading[] {
  const narrowing = [WORDS.get(status), dayMeaning(">=", from, 0), dayMeaning("<", to, 1)]
    .flatMap((meaning) => meaning ?? []);
  const readings = meaningsOfText(text).flatMap((own): Reading[] => {
    const parts = [...own, ...narrowing];
    const source = sourceOf(parts);
    if (!source || parts.length === 0) return [];
    const label = own.map((part) => part.label).join(", ");
    const query = parts.map((part) => part[source]).join(" AND ");
    return [{ label, source, query, isSlow: own.some((part) => part.isSlow) }];
  });
  return readings.filter(({ label }, place) =>
    readings.findIndex((other) => other.label === label) === place);
}
