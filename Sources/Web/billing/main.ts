// An invoice's page and the portal are whole without this script. It adds the payment page's help
// with a card, dates as the reader's region writes them, and a button to print.
import "../checkout/main";

// In UTC, so that payer and merchant see the same day on an invoice.
const format = new Intl.DateTimeFormat(document.documentElement.lang, {
  dateStyle: "medium",
  timeZone: "UTC",
});

document.querySelectorAll("time").forEach((time) => {
  time.textContent = format.format(new Date(time.dateTime));
  time.dir = "auto";
});

const button = document.getElementById("print");
if (button) {
  button.hidden = false;
  button.addEventListener("click", () => print());
}
