// Turns what people type into the API's query language (docs/api.md#searches). A text can mean
// several things, as 4242 is the end of a card and an amount: each is a reading.
import { amountsOf, amountText, withAsciiDigits } from "../../design";

export interface Reading {
  label: string;
  source: "payment_intents" | "charges";
  query: string;
}

/** One meaning of a word, as a condition for each source that has the field. */
type Meaning = { label: string } & { [source in Reading["source"]]?: string };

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

const WORDS = new Map<string, Meaning>([
  ["succeeded", inBoth("succeeded", 'status:"succeeded"')],
  ["failed", { label: "failed", charges: 'status:"failed"' }],
  ["declined", { label: "failed", charges: 'status:"failed"' }],
  ["refunded", { label: "refunded in full", charges: 'refunded:"true"' }],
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
      inBoth("receipt email", `receipt_email:${quoted(word)}`),
      { label: "cardholder's email", charges: `billing_details.email:${quoted(word)}` },
    ];
  }
  const digits = withAsciiDigits(word);
  const lastFour = { label: `card ending in ${word}`, charges: `${card}.last4:"${digits}"` };
  return [...(/^\d{4}$/.test(digits) ? [lastFour] : []), ...amountMeanings(word, currency)];
}

/** The readings in which every word has a meaning, and one source has all of them. */
function readingsOfWords(words: string[]): Reading[] {
  if (words.length > WORDS_MAX) return [];
  const currency = words.map((word) => word.toLowerCase()).find(isCurrency);
  const combinations = words.reduce<Meaning[][]>(
    (sofar, word) => sofar.flatMap((head) => meanings(word, currency).map((one) => [...head, one])),
    [[]],
  );
  return combinations.flatMap((parts) => {
    const source = SOURCES.find((source) => parts.every((part) => part[source]));
    if (!source) return [];
    const label = parts.map((part) => part.label).join(", ");
    return [{ label, source, query: parts.map((part) => part[source]).join(" AND ") }];
  });
}

/** At least one reading, the likeliest first. */
export function readingsOf(text: string): [Reading, ...Reading[]] {
  const payments = (label: string, query: string): Reading =>
    ({ label, source: "payment_intents", query });
  if (isQuery(text)) {
    const charges: Reading = { label: "query of charges", source: "charges", query: text };
    return [payments("query of payments", text), charges];
  }
  // Spaces may stand between the groups of one amount.
  const isGrouped = /\d\s\d{3}(?!\d)/.test(withAsciiDigits(text));
  const ofWords = readingsOfWords(text.split(/\s+/));
  const printed = isGrouped || ofWords.length === 0 ? printedAmounts(text) : [];
  const [first, ...others] = [
    ...printed.map(([amount, shown]) => payments(`amount ${shown}`, `amount:${amount}`)),
    ...ofWords,
  ];
  if (first) return [first, ...others.slice(0, READINGS_MAX - 1)];
  const metadata = metadataCondition(text);
  const exact = payments("whole description", `description:${quoted(text)}`);
  if (metadata) return [payments(`metadata ${text}`, metadata), exact];
  if (text.length < 3) return [exact];
  return [exact, payments("part of the description", `description~${quoted(text)}`)];
}
