// Measures the rhythm of typing and pointer, as one signal against programs that test cards. It
// never reads a key, a field or a place on the screen.

/** Of gaps and of steps: `Rhythm.countMax` of the server. */
const COUNT_MAX = 64;
const GAP_MAX_MILLISECONDS = 2000;

/** Returns a function that gives `gap,gap,…;x,y,x,y,…;pasted,filled`. */
export function watchRhythm(form: HTMLFormElement): () => string {
  const gaps: number[] = [];
  const steps: string[] = [];
  let [pasted, filled] = [0, 0];
  let last: number | undefined;
  form.addEventListener("input", (event) => {
    const { timeStamp, inputType, data, target } = event as InputEvent;
    if ((target as Element).matches("select,[type=radio],[type=checkbox]")) return;
    const isWhole = inputType === "insertText" && (data ?? "").length > 2;
    if (/Paste|Drop/.test(inputType)) {
      pasted++;
    } else if (!inputType || /Replace/.test(inputType) || isWhole) {
      // Browsers and password managers fill many fields at once, which is no fast typing.
      filled++;
    } else {
      const gap = Math.min(timeStamp - (last ?? timeStamp), GAP_MAX_MILLISECONDS);
      // The newest are kept, so that a payer's second card has another trace.
      if (last !== undefined && gaps.push(Math.round(gap / 10) * 10) > COUNT_MAX) gaps.shift();
      last = timeStamp;
    }
  });
  addEventListener("pointermove", ({ movementX, movementY }) => {
    if (steps.length < COUNT_MAX) steps.push(`${movementX | 0},${movementY | 0}`);
  });
  // Sorted, as the order of the gaps would tell something about the keys.
  return () => [[...gaps].sort((left, right) => left - right), steps, [pasted, filled]].join(";");
}
