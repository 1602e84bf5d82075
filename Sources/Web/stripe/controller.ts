// The shop's end of the frame that calls the API. That frame is hidden in a dialog, which opens
// while it shows a challenge or a QR code.

import { Frame, type Gateway, setStyle } from "./frames";
import { type Call, type FromFrame, IntegrationError, type Outcome, type Result } from "./messages";

/** Goes to another page. As at Stripe, the promise of such a call never settles. */
export function leave(address: string): Promise<never> {
  location.assign(address);
  return new Promise(() => {});
}

export class Controller {
  private frame?: Frame;
  private readonly dialog = document.createElement("dialog");
  private readonly calls = new Map<number, (outcome: Outcome) => void>();
  private callCount = 0;
  private hasChallenge = false;

  constructor(private gateway: Gateway) {
    this.dialog.className = "StripeDialog";
    setStyle(this.dialog, {
      display: "none", width: "min(32rem, 100vw)", height: "min(44rem, 100vh)", margin: "auto",
      "max-width": "none", "max-height": "none", padding: "0", border: "0", overflow: "hidden",
      "border-radius": "0.5rem", background: "#fff",
    });
    // The Escape key closes it. The event comes with the next paint, when the frame may have begun
    // another challenge: so the end of one that the frame has closed must cancel nothing.
    this.dialog.addEventListener("close", () => {
      if (this.dialog.open) return;
      setStyle(this.dialog, { display: "none" });
      if (this.hasChallenge) this.frame?.send({ kind: "cancel" });
    });
  }

  /** Loads the frame; again where the shop has replaced its page's body. */
  prepare(): Frame {
    if (this.frame?.node.isConnected) return this.frame;
    this.frame?.remove();
    const { gateway } = this;
    this.frame = new Frame(gateway, "controller", gateway.locale, (it) => this.take(it));
    setStyle(this.frame.node, { height: "100%" });
    this.dialog.append(this.frame.node);
    (document.body ?? document.documentElement).append(this.dialog);
    return this.frame;
  }

  async call(call: Call): Promise<Result> {
    const outcome = await new Promise<Outcome>((resolve) => {
      const id = ++this.callCount;
      this.calls.set(id, resolve);
      this.prepare().send({ kind: "call", account: this.gateway.account, id, call });
    });
    if ("mistake" in outcome) throw new IntegrationError(outcome.mistake);
    return "leave" in outcome ? leave(outcome.leave) : outcome.result;
  }

  private take(message: FromFrame): void {
    if (message.kind === "loaded") this.dialog.setAttribute("aria-label", message.title);
    if (message.kind === "dialog") this.hasChallenge = message.isOpen;
    if (message.kind === "dialog" && message.isOpen) {
      setStyle(this.dialog, { display: "block" });
      if (!this.dialog.open) this.dialog.showModal();
      this.frame?.node.focus();
    }
    if (message.kind === "dialog" && !message.isOpen) this.dialog.close();
    if (message.kind === "outcome") {
      this.calls.get(message.id)?.(message.outcome);
      this.calls.delete(message.id);
    }
    if (message.kind === "failed") {
      for (const resolve of this.calls.values()) resolve({ result: { error: message.error } });
      this.calls.clear();
      this.frame?.remove();
    }
  }
}
