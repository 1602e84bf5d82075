/* One hold, its refunds and its dispute at a processor that also acts on its own. `processor.pml`
 * has the way to the hold.
 *
 *   the processor   captures the hold or ends it; makes two refunds, and ours, all of one amount
 *                   with DISPUTES, in place of refunds: a chargeback, its reversal, a second one
 *   it tells        by notices, which come twice or never, and by one line for each movement
 *   the gateway     captures, sends one refund, and takes each fact as `ProcessorActs.swift` does
 *
 * A refund is known by its id alone, so it does not matter whether a fact has our reference.
 *
 * What is promised
 *   bookedTwice    no more refunds are booked than the processor has made
 *   capturedDead   no capture is committed after the hold's deadline
 *   takenTwice     the merchant never bears the disputed amount twice
 *   leftOut        in the end every refund is booked, and the capture if there is one; the merchant
 *                  bears the disputed amount just if the processor has it
 *   leftBreak      in the end the breaks of a dispute's lines cancel out, unless the line of the
 *                  second chargeback has overtaken that of the reversal
 *   leftHeld       in the end no hold is open with us
 *
 * What is assumed: the gateway's steps are commits, so a change of leader adds no order. The line
 * of a refund or dispute comes after the capture's. Our refund acts once under its key, however
 * late it arrives.
 *
 * Not in the model: amounts, refunds that fail, a second dispute with a case of its own. The
 * explorers of `PaymentsTests` have these.
 *
 * What must fail: NO_IDS, KEEPS_MATCH, NO_DEADLINE, NO_CASE, STAYS_WON. What must be found:
 * WITNESS_BOTH, WITNESS_PAIR.
 */

#define OURS 0  /* the id of our refund; 1 and 2 are the processor's own */
#define NONE 3

/* ---- The processor ---- */

mtype:hold = { held, taken, ended };
mtype:hold host = held;
bool isLate;           /* the hold's deadline has passed */
bool made[3];
byte toldCount[3];     /* of the notice of a refund, or of a dispute's step */
bool lineRead[3];
bool captureRead;
bool flying;           /* our refund, or a repetition of it */

/* The steps of the dispute. */
#define CHARGEBACK 0
#define REVERSAL 1
#define SECOND 2
byte stepCount;
bool isOver;           /* no further step follows */
bool stepRead[3];      /* its line */
bool isOvertaken;      /* the reversal's line, by the second chargeback's */

#define madeCount (made[0] + made[1] + made[2])

/* ---- The log ---- */

mtype:status = { authorized, capturing, captured, canceled };
mtype:refund = { unordered, requested, paid };
mtype:status status = authorized;
mtype:refund ours = unordered;
byte oursID = NONE;
byte adopted[3];
mtype:dispute = { undisputed, open, won, lost };
mtype:dispute first = undisputed;
bool hasSecond;        /* another dispute, which is lost at once */
short unpaired;        /* the sum of the lines that are breaks, in disputed amounts */

#define isOpen (status == authorized || status == capturing)
#define bookedCount ((ours == paid) + adopted[0] + adopted[1] + adopted[2])
#define borneCount ((first == open || first == lost) + hasSecond)

bool bookedTwice, takenTwice, capturedDead, leftOut, leftBreak, leftHeld, witness;

inline promise(isBroken, condition) {
    isBroken = !(condition);
    assert(!isBroken)
}

#ifdef NO_IDS
#define isKnown(id) (oursID == id)
#else
#define isKnown(id) (oursID == id || adopted[id] > 0)
#endif

#ifdef NO_DEADLINE
#define mayCapture true
#else
#define mayCapture (!isLate)
#endif

#ifdef WITNESS_BOTH
#define isWitness (adopted[OURS] > 0)
#else
#define isWitness false
#endif

/* A fact that comes before the capture is a break. */
inline takeRefund(id) {
    if
    :: status == captured && !isKnown(id) ->
        if
        :: ours == requested -> ours = paid; oursID = id
#ifdef KEEPS_MATCH
        :: ours == paid && id == OURS
#endif
        :: else -> adopted[id]++
        fi
    :: else
    fi;
    promise(bookedTwice, bookedCount <= madeCount);
    promise(witness, !isWitness)
}

#if defined(NO_CASE)
#define opensSecond (first != undisputed)
#elif defined(STAYS_WON)
#define opensSecond false
#else
#define opensSecond (first == won)
#endif

/* As `ProcessorClearing.swift` does. An earlier step than ours changes nothing. */
inline takeStep(step, isLine) {
    if
    :: status != captured
    :: status == captured && step == CHARGEBACK -> first = (first == undisputed -> open : first)
    :: status == captured && step == REVERSAL ->
        if
        :: first == lost -> unpaired = unpaired + isLine
        :: else -> first = won
        fi
    :: status == captured && step == SECOND ->
        if
        :: first == lost ->
            unpaired = unpaired - isLine;
#ifdef WITNESS_PAIR
            promise(witness, !(isLine && unpaired == 0))
#endif
        :: first != lost && opensSecond -> hasSecond = true
        :: else -> first = (first == won -> won : lost)
        fi
    fi;
    promise(takenTwice, borneCount <= 1)
}

#define DISPUTE_STEPS(step) \
    :: atomic { step < stepCount && toldCount[step] < 2 \
         -> toldCount[step]++; takeStep(step, false) } \
    :: atomic { step < stepCount && toldCount[step] < 2 -> toldCount[step] = 2 } \
    :: atomic { step < stepCount && captureRead && !stepRead[step] \
         -> stepRead[step] = true; \
            isOvertaken = isOvertaken || (stepRead[SECOND] && !stepRead[REVERSAL]); \
            takeStep(step, true) }

#define REFUND_STEPS(id) \
    :: atomic { made[id] && toldCount[id] < 2 -> toldCount[id]++; takeRefund(id) } \
    :: atomic { made[id] && toldCount[id] < 2 -> toldCount[id] = 2 } \
    :: atomic { made[id] && captureRead && !lineRead[id] \
         -> lineRead[id] = true; takeRefund(id) }

active proctype World() {
endQuiet:
    do
    /* The processor and time. */
    :: atomic { host == held -> host = taken }
    :: atomic { host == held -> host = ended }
    :: atomic { !isLate -> isLate = true; host = (host == held -> ended : host) }
    /* The gateway. */
    :: atomic { status == authorized && mayCapture
         -> status = capturing; promise(capturedDead, !isLate) }
    :: atomic { status == authorized && isLate -> status = canceled }
    :: atomic { isOpen && host == ended -> status = canceled }
    /* The capture is adopted also after our cancel, as `RivalCapture.swift` does. */
    :: atomic { status != captured && host == taken -> status = captured }
    :: atomic { host == taken && !captureRead -> captureRead = true; status = captured }
#ifdef DISPUTES
    /* The dispute may end after any step. */
    :: atomic { host == taken && stepCount < 3 && !isOver -> stepCount++ }
    :: atomic { !isOver -> isOver = true }
    DISPUTE_STEPS(CHARGEBACK)
    DISPUTE_STEPS(REVERSAL)
    DISPUTE_STEPS(SECOND)
#else
    /* The refunds. */
    :: atomic { host == taken && !made[1] -> made[1] = true }
    :: atomic { made[1] && !made[2] -> made[2] = true }
    :: atomic { flying -> flying = false; made[OURS] = true }
    :: atomic { status == captured && ours == unordered -> ours = requested }
    :: atomic { ours == requested && !flying && !made[OURS] -> flying = true }
    REFUND_STEPS(0)
    REFUND_STEPS(1)
    REFUND_STEPS(2)
#endif
    od
}

active proctype Audit() {
    atomic {
        timeout;
        promise(leftOut, (status == captured) == (host == taken) && bookedCount == madeCount);
        promise(leftOut, borneCount == stepCount % 2);
        promise(leftBreak, unpaired == 0 || isOvertaken);
        promise(leftHeld, !isOpen)
    }
}
