/* One hold and its refunds at a processor that also acts on its own. `processor.pml` has the way to
 * the hold.
 *
 *   the processor   captures the hold or ends it; makes two refunds, and ours, all of one amount
 *   it tells        by notices, which come twice or never, and by one line for each movement
 *   the gateway     captures, sends one refund, and takes each fact as `ProcessorActs.swift` does
 *
 * A refund is known by its id alone, so it does not matter whether a fact has our reference.
 *
 * What is promised
 *   bookedTwice    no more refunds are booked than the processor has made
 *   capturedDead   no capture is committed after the hold's deadline
 *   leftOut        in the end every refund is booked, and the capture if there is one
 *   leftHeld       in the end no hold is open with us
 *
 * What is assumed: the gateway's steps are commits, so a change of leader adds no order. A refund's
 * line comes after the capture's. Our refund acts once under its key, however late it arrives.
 *
 * Not in the model: amounts, refunds that fail, disputes. `ActsExplorer.swift` has the first two.
 *
 * What must fail: NO_IDS, KEEPS_MATCH, NO_DEADLINE. What must be found: WITNESS_BOTH.
 */

#define OURS 0  /* the id of our refund; 1 and 2 are the processor's own */
#define NONE 3

/* ---- The processor ---- */

mtype:hold = { held, taken, ended };
mtype:hold host = held;
bool isLate;           /* the hold's deadline has passed */
bool made[3];
byte toldCount[3];     /* of its notice */
bool lineRead[3];
bool captureRead;
bool flying;           /* our refund, or a repetition of it */

#define madeCount (made[0] + made[1] + made[2])

/* ---- The log ---- */

mtype:status = { authorized, capturing, captured, canceled };
mtype:refund = { unordered, requested, paid };
mtype:status status = authorized;
mtype:refund ours = unordered;
byte oursID = NONE;
byte adopted[3];

#define isOpen (status == authorized || status == capturing)
#define bookedCount ((ours == paid) + adopted[0] + adopted[1] + adopted[2])

bool bookedTwice, capturedDead, leftOut, leftHeld, witness;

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
    :: atomic { host == taken && !made[1] -> made[1] = true }
    :: atomic { made[1] && !made[2] -> made[2] = true }
    :: atomic { flying -> flying = false; made[OURS] = true }
    /* The gateway. */
    :: atomic { status == authorized && mayCapture
         -> status = capturing; promise(capturedDead, !isLate) }
    :: atomic { status == authorized && isLate -> status = canceled }
    :: atomic { isOpen && host == ended -> status = canceled }
    :: atomic { isOpen && host == taken -> status = captured }
    /* After our cancel the capture's line is a break, as are those of its refunds. */
    :: atomic { host == taken && !captureRead && status != canceled
         -> captureRead = true; status = captured }
    :: atomic { status == captured && ours == unordered -> ours = requested }
    :: atomic { ours == requested && !flying && !made[OURS] -> flying = true }
    REFUND_STEPS(0)
    REFUND_STEPS(1)
    REFUND_STEPS(2)
    od
}

active proctype Audit() {
    atomic {
        timeout;
        promise(leftOut, status == canceled || (host == taken && bookedCount == madeCount));
        promise(leftHeld, !isOpen)
    }
}
