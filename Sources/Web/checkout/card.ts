// Card numbers and dates as they are typed. The server reads alike (`TypedText`), and checks again.

import { passesLuhn, withAsciiDigits } from "../design/digits";

export interface Brand {
  name: string;
  prefix: RegExp;
  /** The digits of its longest numbers. */
  longest: number;
  /** The rest of a number is a further group. */
  groups: number[];
  codeLength: number;
}

const FOURS = [4, 4, 4, 4];

function brand(name: string, prefix: RegExp, longest: number, groups = FOURS, codeLength = 3) {
  return { name, prefix, longest, groups, codeLength };
}

const ELO = [
  "40117[89]|431274|438935|451416|457393|45763[12]|504175|506699|5067([0-6]\\d|7[0-8])|509\\d{3}",
  "627780|636297|636368|6500(3[1-35-9]|4\\d|5[01])|6504(0[5-9]|[1-3]\\d|8[5-9]|9\\d)",
  "6505([0-25-8]\\d|[39][0-8]|4[1-9])|6507(0\\d|1[0-8]|2[0-7])|6509(0[1-9]|[1-6]\\d|7[0-8])",
  "6516(5[2-9]|[67]\\d)|6550([0134]\\d|2[1-9]|5[0-8])",
];

/** The ranges of `CardBrand` in Payments/Card.swift. The first that matches counts. */
const BRANDS: Brand[] = [
  brand("Elo", new RegExp(`^(${ELO.join("|")})`), 16),
  brand("Visa", /^4/, 19),
  brand("Mastercard", /^(5[1-5]|222[1-9]|22[3-9]|2[3-6]|27[01]|2720)/, 16),
  brand("Amex", /^3[47]/, 15, [4, 6, 5], 4),
  brand("Discover", /^(6011|64[4-9]|65)/, 19),
  brand("Diners Club", /^(30[0-5]|3[689])/, 19),
  brand("JCB", /^35(2[89]|[3-8])/, 19),
  brand("UnionPay", /^(62|81)/, 19),
  brand("Maestro", /^(5[06-9]|6[37])/, 19),
  brand("Mir", /^220[0-4]/, 19),
  brand("Troy", /^9792/, 16),
];

export function brandOf(digits: string): Brand | undefined {
  return BRANDS.find(({ prefix }) => prefix.test(digits));
}

export function digitsOf(text: string): string {
  return withAsciiDigits(text).replace(/\D/g, "");
}

export function formatNumber(text: string): string {
  let rest = digitsOf(text);
  const groups: string[] = [];
  for (const size of [...(brandOf(rest)?.groups ?? FOURS), rest.length]) {
    if (rest) groups.push(rest.slice(0, size));
    rest = rest.slice(size);
  }
  return groups.join(" ");
}

/** As the API has it, for every brand. The server says which brands it takes. */
export function isNumber(digits: string): boolean {
  return digits.length >= 12 && digits.length <= 19 && passesLuhn(digits);
}

/** `4/31`, `042031` and `2031-04` become `04 / 31`. A text that may go on stays open. */
export function formatExpiry(typed: string): string {
  const text = withAsciiDigits(typed);
  const parts: string[] = text.match(/\d+/g) ?? [];
  const first = parts[0] ?? "";
  // No month begins with 20, and February of the years 00 to 09 is over.
  if (first.startsWith("20") || /^\D*2$/.test(text)) {
    const [, year, month] = /^\D*20(\d\d)\D*(\d\d|[2-9]|1(?=\D))/.exec(text) ?? [];
    return year && month ? `${month.padStart(2, "0")} / ${year}` : text;
  }
  // A day among them could be taken for the month or the year.
  if (parts.length > 2) return text;
  let digits = parts.join("");
  const hasShortMonth = first.length === 1
    ? /^\D*([2-9]|1\D)/.test(text)
    : parts.length === 1 && /^(\d20\d\d|(1[3-9]|[2-9]\d)\d?)$/.test(first);
  if (hasShortMonth) digits = `0${digits}`;
  if (/^\d\d20\d\d$/.test(digits)) digits = digits.slice(0, 2) + digits.slice(4);
  // `20` may be the beginning of a year.
  const year = digits.slice(2, digits.startsWith("20", 2) ? 5 : 4);
  return year ? `${digits.slice(0, 2)} / ${year}` : digits;
}

export function checkExpiry(text: string, now: Date): "good" | "wrong" | "past" {
  // The space ends a month of one digit, as in `2031-1`.
  const [, month, year] = /^(0[1-9]|1[0-2]) \/ (\d\d)$/.exec(formatExpiry(`${text} `)) ?? [];
  if (!month) return "wrong";
  return Date.UTC(2000 + Number(year), Number(month)) > now.getTime() ? "good" : "past";
}
