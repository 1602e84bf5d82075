/* Two periods of one subscription, across changes of leader and a restore.
 *
 *   period + draft ─▶ open + number + payment ─▶ attempt + running ─▶ outcome + invoice
 *                          ▲       ▲ the payer confirms, too               │
 *                          └───────┴─── declined, or reversed ◀────────────┘
 *
 * Each `d_step` that changes the log is one entry. A change of leader loses all else: a timer's
 * plan for an attempt, and an attempt that is not sent or answered yet, which is then reversed.
 *
 * What is promised
 *   billedTwice    a period has one invoice
 *   chargedTwice   the host never has two charges of a period
 *   numberGap      the finalized invoices have the numbers from 1 on
 *   outOfOrder     a period begins only after the first attempt of the one before
 *   chargedVoid    in the end no void invoice has a charge
 *   leftOpen       in the end every period is billed, and every charged invoice is paid
 *
 * What is assumed: a reversal is certain (`attempt.pml`). The restored moment has no attempt under
 * way (`retry.pml`). The original's charges are adopted before the window of doubt closes.
 *
 * What must fail: TWO_ENTRIES, NUMBERS_APART, TRUSTS_PLAN, RETRIES_UNKNOWN, VOIDS_UNKNOWN,
 * FOLLOWS_LATER, RUNS_AHEAD, IGNORES_WINDOW, IGNORES_ADOPTED.
 * What must be found: WITNESS_RETRY, WITNESS_ADOPTED.
 */

#define PERIODS  2
#define ATTEMPTS 2  /* of each payment */
#define CRASHES  2
#define NONE     PERIODS

mtype = { absent, draft, open, paid, void, idle, pending, reversing, succeeded,
          quiet, unsent, asked, approved, declined };

/* ---- The log, and its copy in a backup ---- */

typedef Log {
    byte begun;                       /* the periods that have begun */
    byte counter;                     /* the last invoice number */
    byte finalized;
    mtype invoice[PERIODS] = absent;
    mtype payment[PERIODS] = idle;
    bool isScheduled[PERIODS];        /* whether the invoice's timer wants an attempt */
    byte attempts[PERIODS]
}
Log log, backup;
bool hasBackup, isRestored, isWindowOpen;
bool isAdopted[PERIODS];

/* ---- The leader's memory ---- */

byte plan = NONE;         /* the invoice of an attempt that a timer has decided outside the lanes */
bool owesPeriod;          /* only TWO_ENTRIES, NUMBERS_APART and FOLLOWS_LATER have these */
bool hasNumber;
bool owesInvoice[PERIODS];
byte crashes;

/* ---- The host ---- */

mtype wire[PERIODS] = quiet;  /* the newest attempt's way */
byte charges[PERIODS];

bool billedTwice, chargedTwice, numberGap, outOfOrder, chargedVoid, leftOpen, witness;

inline promise(isBroken, condition) {
    isBroken = !(condition);
    assert(!isBroken)
}

inline copy(from, to) {
    to.begun = from.begun; to.counter = from.counter; to.finalized = from.finalized;
    for (i : 0 .. PERIODS - 1) {
        to.invoice[i] = from.invoice[i]; to.payment[i] = from.payment[i];
        to.isScheduled[i] = from.isScheduled[i]; to.attempts[i] = from.attempts[i]
    }
    i = 0
}

inline attempt(p) {
    log.payment[p] = pending;
    log.isScheduled[p] = false;
    log.attempts[p]++;
    wire[p] = unsent
}

inline fail(p) {
    log.payment[p] = idle;
    log.isScheduled[p] = (log.invoice[p] == open && log.attempts[p] < ATTEMPTS);
    wire[p] = quiet
}

inline forget() {
    plan = NONE; owesPeriod = false; hasNumber = false;
    for (i : 0 .. PERIODS - 1) {
        owesInvoice[i] = false;
        log.payment[i] = (log.payment[i] == pending -> reversing : log.payment[i]);
        wire[i] = (wire[i] == unsent -> quiet : wire[i])
    }
    i = 0
}

#define hasHadTurn(p) (log.invoice[p] == paid || log.invoice[p] == void || \
                       log.attempts[p] > (log.payment[p] == idle -> 0 : 1))
#define mayBegin      (log.begun == 0 || hasHadTurn(log.begun - 1))
#define isCalm(p)     (log.payment[p] == idle || log.payment[p] == succeeded)
#define takesAttempt(p) (log.invoice[p] == open && log.payment[p] == idle && \
                         log.attempts[p] < ATTEMPTS)

#ifdef RUNS_AHEAD
#define renews true
#else
#define renews mayBegin
#endif
#ifdef IGNORES_WINDOW
#define waits false
#else
#define waits isWindowOpen
#endif
#ifdef IGNORES_ADOPTED
#define adopts(p) false
#else
#define adopts(p) isAdopted[p]
#endif
#ifdef TRUSTS_PLAN
#define confirms(p) (log.attempts[p] < ATTEMPTS)
#else
#define confirms(p) (log.isScheduled[p] && takesAttempt(p))
#endif
#ifdef VOIDS_UNKNOWN
#define voids(p) true
#else
#define voids(p) (log.payment[p] == idle)
#endif

#define isLost(p) (isWindowOpen && charges[p] > 0 && log.payment[p] == idle && !isAdopted[p])

/* The steps that the gateway and the host have to take. */
#define DUTIES(p) \
    :: d_step { log.invoice[p] == draft && mayNumber -> \
        log.invoice[p] = open; log.isScheduled[p] = true; log.finalized++; number(); \
        promise(numberGap, log.counter == log.finalized) } \
    :: d_step { log.isScheduled[p] && plan == NONE && !waits && !adopts(p) -> plan = p } \
    :: d_step { plan == p -> if :: confirms(p) -> attempt(p) :: else fi; plan = NONE } \
    :: d_step { log.isScheduled[p] && adopts(p) -> \
        log.invoice[p] = paid; log.isScheduled[p] = false; foundAdopted() } \
    :: d_step { wire[p] == unsent -> wire[p] = asked } \
    :: d_step { wire[p] == asked -> \
        wire[p] = approved; charges[p]++; promise(chargedTwice, charges[p] == 1) } \
    :: d_step { wire[p] == asked -> wire[p] = declined } \
    :: d_step { wire[p] == approved && log.payment[p] == pending -> \
        log.payment[p] = succeeded; wire[p] = quiet; follow(p) } \
    :: d_step { wire[p] == declined && log.payment[p] == pending -> fail(p) } \
    :: d_step { log.payment[p] == reversing -> \
        charges[p] = charges[p] - (wire[p] == approved); fail(p) } \
    :: d_step { isLost(p) -> isAdopted[p] = true }

/* The steps that may never come. A payer or a merchant who acts on an invoice that the original
 * has charged is outside the promises. */
#define CHANCES(p) \
    :: d_step { takesAttempt(p) && !isWindowOpen && !isAdopted[p] -> attempt(p) } \
    :: d_step { log.invoice[p] == open && voids(p) && !isRestored -> \
        log.invoice[p] = void; log.isScheduled[p] = false }

#ifdef NUMBERS_APART
#define mayNumber hasNumber
#define number() hasNumber = false
#else
#define mayNumber true
#define number() log.counter++
#endif
#ifdef WITNESS_ADOPTED
#define foundAdopted() promise(witness, false)
#else
#define foundAdopted() skip
#endif

inline follow(p) {
#ifdef FOLLOWS_LATER
    owesInvoice[p] = true;
#else
    log.invoice[p] = (log.invoice[p] == open -> paid : log.invoice[p]);
#endif
#ifdef WITNESS_RETRY
    promise(witness, p == 0 || crashes == 0 || log.attempts[p] == 1)
#endif
}

#define isDone(p) (log.invoice[p] != draft && !log.isScheduled[p] && isCalm(p) && !owesInvoice[p])

active proctype cluster() {
    byte i;
    do
    :: d_step { log.begun < PERIODS && renews && !owesPeriod ->
        promise(billedTwice, log.invoice[log.begun] == absent);
        promise(outOfOrder, mayBegin);
        log.invoice[log.begun] = draft;
#ifdef TWO_ENTRIES
        owesPeriod = true }
    :: d_step { owesPeriod -> owesPeriod = false;
#endif
        log.begun++ }
    DUTIES(0)
    DUTIES(1)
    CHANCES(0)
    CHANCES(1)
#ifdef NUMBERS_APART
    :: d_step { !hasNumber && log.finalized < log.begun -> log.counter++; hasNumber = true }
#endif
#ifdef RETRIES_UNKNOWN
    :: d_step { log.payment[0] == reversing && log.attempts[0] < ATTEMPTS -> attempt(0) }
#endif
#ifdef FOLLOWS_LATER
    :: d_step { owesInvoice[0] -> owesInvoice[0] = false; log.invoice[0] = paid }
    :: d_step { owesInvoice[1] -> owesInvoice[1] = false; log.invoice[1] = paid }
#endif
    :: d_step { crashes < CRASHES -> crashes++; forget() }
    :: d_step { !hasBackup && isCalm(0) && isCalm(1) -> hasBackup = true; copy(log, backup) }
    :: d_step { hasBackup && !isRestored ->
        isRestored = true; isWindowOpen = true;
        copy(backup, log); forget(); wire[0] = quiet; wire[1] = quiet }
    :: d_step { isWindowOpen && !isLost(0) && !isLost(1) -> isWindowOpen = false }
    :: log.begun == PERIODS && isDone(0) && isDone(1) && !isWindowOpen && plan == NONE -> break
    od;
    for (i : 0 .. PERIODS - 1) {
        promise(chargedVoid, log.invoice[i] != void || charges[i] == 0);
        promise(leftOpen, (log.invoice[i] == paid) == (charges[i] == 1))
    }
}
