// Digits as people type and paste them.

const DIGIT = /\p{Nd}/u;

/** Unicode has each script's digits in a row from zero, and some of these rows touch. */
function valueOf(digit: string): number {
  const code = digit.codePointAt(0) ?? 0;
  let zero = code;
  while (DIGIT.test(String.fromCodePoint(zero - 1))) zero--;
  return (code - zero) % 10;
}

/** With ASCII for the digits of every script, and without invisible marks. */
export function withAsciiDigits(text: string): string {
  return text.replace(/\p{Cf}/gu, "").replace(/\p{Nd}/gu, (digit) => `${valueOf(digit)}`);
}

/** The check digit of ISO/IEC 7812-1. */
export function passesLuhn(digits: string): boolean {
  const sum = [...digits].reverse().reduce((sum, digit, place) => {
    const value = Number(digit) * ((place % 2) + 1);
    return sum + (value > 9 ? value - 9 : value);
  }, 0);
  return sum % 10 === 0;
}
