// Amounts in fields: read as `formatAmount` prints them, and as people of other regions type them.
import { withAsciiDigits } from "./digits";
import { decimalsOf } from "./format";

/** How the browser's region writes amounts of a currency. */
interface Notation {
  decimal: string;
  group: string;
  /** The currency's code and symbols, the longest first. */
  marks: string[];
}

const notations = new Map<string, Notation>();

/** With one form for each digit, letter, space and apostrophe. */
function plain(text: string): string {
  return withAsciiDigits(text).normalize("NFKC").replace(/\s/g, " ").replace(/’/g, "'")
    .toLowerCase();
}

function notationOf(currency: string): Notation {
  const known = notations.get(currency);
  if (known) return known;
  const parts = ["symbol", "narrowSymbol"].flatMap((currencyDisplay) => {
    const options = { style: "currency", currency, currencyDisplay, minimumFractionDigits: 2 };
    return new Intl.NumberFormat(undefined, options).formatToParts(1234567);
  });
  const all = (wanted: string): string[] =>
    parts.filter(({ type }) => type === wanted).map(({ value }) => plain(value));
  const marks = [plain(currency), ...all("currency")].sort((a, b) => b.length - a.length);
  const notation = { decimal: all("decimal")[0] ?? ".", group: all("group")[0] ?? ",", marks };
  notations.set(currency, notation);
  return notation;
}

/** An amount as it stands in a field: "10.99", or "10,99" where the region writes so. */
export function amountText(minor: number, currency: string): string {
  const decimals = decimalsOf(currency);
  const point = notationOf(currency).decimal === "," ? "," : ".";
  return (minor / 10 ** decimals).toFixed(decimals).replace(".", point);
}

/** Digits in a row, or in groups of three; India's have two before the last. */
const WHOLE = /^(\d+|[1-9]\d{0,2}([ '.,٬])(\d{3}\2)*\d{3}|[1-9]\d?,(\d\d,)+\d{3})$/;

function minorUnits(whole: string, fraction: string, decimals: number): number[] {
  const digits = whole.replace(/\D/g, "");
  if (!WHOLE.test(whole) || digits.length > 12 || /[1-9]/.test(fraction.slice(decimals))) return [];
  return [Number(digits + fraction.slice(0, decimals).padEnd(decimals, "0"))];
}

/**
 * The minor units that a text can mean, the smaller first: none, one, or two where the sign in
 * "1,000" may be a decimal point as well as a separator of thousands.
 */
export function amountsOf(text: string, currency: string): number[] {
  const { decimal, group, marks } = notationOf(currency);
  const decimals = decimalsOf(currency);
  const bare = marks.reduce((rest, mark) => {
    if (rest.startsWith(mark)) return rest.slice(mark.length).trim();
    return rest.endsWith(mark) ? rest.slice(0, -mark.length).trim() : rest;
  }, plain(text).trim());
  const asWhole = minorUnits(bare, "", decimals);
  const [, whole = "", point = "", fraction = ""] = /^(.*)([.,٫])(\d+)$/.exec(bare) ?? [];
  if (!point || whole.includes(point)) return asWhole;
  const asFraction = minorUnits(whole || "0", fraction, decimals);
  if (asWhole.length === 0) return asFraction;
  // Three digits behind the only sign: certain only as the console prints it, or fills it in.
  if (decimals === 3 && point === (decimal === "," ? "," : ".")) return asFraction;
  if (decimals < 3 && point === group) return asWhole;
  return asFraction.length > 0 ? [...asFraction, ...asWhole] : [];
}
