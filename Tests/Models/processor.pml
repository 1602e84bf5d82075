/* One payment, two attempts, two leaders, at a processor over HTTPS: prepare, hold, capture, close,
 * notices and the state `accepted`. `attempt.pml` has the same for an ISO 8583 host.
 *
 *   commit ─▶ prepare ─▶ commit its id ─▶ hold ─▶ answer or notice ─▶ commit ─▶ capture
 *                                          └─▶ unknown, or accepted until the deadline ─▶ close
 *
 * Two kinds of processor. With PREPARES (Stripe) an object is made first; to cancel it is a proof,
 * and makes a later hold fail. Without (Adyen) a close goes by our reference, is only received, and
 * its result comes as a notice; it finds nothing while the hold is on its way or waits for the
 * customer. With LOSES_NOTICES, notices may never come.
 *
 * What is promised
 *   takenTwice     at most one attempt takes money
 *   takenUnasked   money is taken only for a capture that was committed
 *   heldTwice      a fallback and the attempt before it never hold money at the same moment
 *   leftOpen       in the end no attempt is undecided, and no message is still to be sent
 *   leftHeld       in the end no hold is left; where notices are lost, only one whose close is
 *                  recorded as unproven, and that hold expires
 *
 * What is assumed: 1, 4 and 5 of `attempt.pml`. Nothing is assumed about time or order: a request
 * may arrive after its close, however late. A processor repeats a notice until it is answered.
 *
 * Not in the model: amounts, captures that fail, the expiry of keys. `adoption.pml` has refunds,
 * and the acts of a processor that we have not ordered.
 *
 * What must fail: TRUSTS_NOT_FOUND, HOLDS_FIRST, ANSWERS_FIRST, SELLS, NO_DEADLINE, NO_WATCH. What
 * must be found: WITNESS_LATE, WITNESS_WAITS.
 */

#define LOSSES 1  /* of effects and their answers */

/* ---- The log ---- */

mtype:status = { none, preparing, pending, accepted, declined, notSent, authorized, captured,
                 voided, closing, closed, unproven };
mtype:effect = { absent, open, received, done, refused };

byte term = 1;
mtype:status status[2] = none;
/* Two for each attempt a: 2a captures or closes it, 2a+1 closes what was approved late. */
mtype:effect effect[4] = absent;
bool isFallback;

#define isUndecided(a) (status[a] == pending || status[a] == accepted)
#define isGivenUp(a)   (status[a] == closing || status[a] == closed || status[a] == unproven)
#define isProvenEmpty(a) (status[a] == declined || status[a] == notSent || status[a] == closed)

/* ---- The wire ---- */

mtype:request = { unborn, due, onWire, over };
mtype:answer = { silence, yes, no, later };

mtype:request request[2] = unborn;
mtype:answer answer[2] = silence;
byte by[2];                          /* the leader that began the attempt */
bool approvalTold[2];                /* the processor repeats this notice */
bool flying[4];
mtype:answer reply[4] = silence;     /* to an effect */
mtype:answer resultTold[4] = silence;
byte losses = LOSSES;

/* ---- The processor ---- */

mtype:hold = { nothing, waiting, held, taken, released, denied };
mtype:hold host[2] = nothing;
mtype:answer stored[4] = silence;    /* the result under each effect's key */

#define hasMoney(a) (host[a] == held || host[a] == taken)

bool takenTwice, takenUnasked, heldTwice, leftOpen, leftHeld, witness;

inline promise(isBroken, condition) {
    isBroken = !(condition);
    assert(!isBroken)
}

/* ---- The leader ---- */

#define isLeading (term == me)

#ifdef TRUSTS_NOT_FOUND
#define mayFallBack (isProvenEmpty(0) || status[0] == unproven)
#else
#define mayFallBack isProvenEmpty(0)
#endif

inline begin(a) {
    by[a] = me;
#ifdef PREPARES
    status[a] = preparing;
#ifdef HOLDS_FIRST
    request[a] = due
#endif
#else
    status[a] = pending;
    request[a] = due
#endif
}

inline close(a) {
    status[a] = closing;
    effect[2 * a] = open
}

inline takeApproval(a) {
    if
    :: isUndecided(a) ->
#ifdef WITNESS_WAITS
        promise(witness, !(status[a] == accepted && by[a] != me));
#endif
        status[a] = authorized
#ifndef NO_WATCH
    :: isGivenUp(a) && effect[2 * a] != done && effect[2 * a + 1] == absent ->
        effect[2 * a + 1] = open
#endif
    :: else
    fi
}

inline conclude(k, a, result) {
    effect[k] = (result == yes -> done : refused);
    reply[k] = silence;
    if
    :: status[a] == closing -> status[a] = (result == yes -> closed : unproven)
    :: else
    fi
}

#ifdef NO_DEADLINE
#define mayExpire(a) false
#else
#define mayExpire(a) (status[a] == accepted)
#endif

#define ATTEMPT_STEPS(a) \
    /* The preparation is answered and its id committed, or it is lost, which is harmless. */ \
    :: atomic { isLeading && by[a] == me && status[a] == preparing && request[a] == unborn \
         -> status[a] = pending; request[a] = due } \
    :: atomic { isLeading && status[a] == preparing -> status[a] = notSent } \
    /* A deposed leader may still send. */ \
    :: atomic { by[a] == me && request[a] == due -> request[a] = onWire } \
    :: atomic { by[a] == me && request[a] == due && isLeading && status[a] == pending \
         -> request[a] = over; status[a] = notSent } \
    :: atomic { isLeading && by[a] == me && status[a] == pending && answer[a] != silence -> \
         if \
         :: answer[a] == yes -> status[a] = authorized \
         :: answer[a] == no -> status[a] = declined \
         :: answer[a] == later -> status[a] = accepted \
         fi; answer[a] = silence } \
    :: atomic { isLeading && by[a] == me && status[a] == pending && request[a] != due \
         -> close(a) } \
    :: atomic { isLeading && approvalTold[a] -> takeApproval(a); approvalTold[a] = false } \
    :: atomic { isLeading && mayExpire(a) -> close(a) } \
    :: atomic { isLeading && status[a] == authorized \
         -> status[a] = captured; effect[2 * a] = open } \
    :: atomic { isLeading && status[a] == authorized -> status[a] = voided; effect[2 * a] = open }

/* Effects of an attempt go one at a time. A close that waits for its notice is given up. */
#define isNext(k, a) (k == 2 * a || effect[2 * a] == done || effect[2 * a] == refused)
#define isClose(k, a) (k != 2 * a || status[a] != captured)
#define EFFECT_STEPS(k, a) \
    :: atomic { isLeading && effect[k] == open && isNext(k, a) && !flying[k] \
         && reply[k] == silence -> flying[k] = true } \
    :: atomic { isLeading && effect[k] == open && reply[k] != silence -> \
         if \
         :: reply[k] == later -> effect[k] = received; reply[k] = silence \
         :: else -> conclude(k, a, reply[k]) \
         fi } \
    :: atomic { isLeading && resultTold[k] != silence -> \
         if \
         :: effect[k] == open || effect[k] == received -> conclude(k, a, resultTold[k]) \
         :: else \
         fi; resultTold[k] = silence } \
    :: atomic { isLeading && effect[k] == received && isClose(k, a) -> conclude(k, a, no) }

proctype Leader(byte me) {
endFollower:
    atomic {
        isLeading;
        /* What is accepted waits on. */
        if :: status[0] == pending -> close(0) :: else fi;
        if :: status[1] == pending -> close(1) :: else fi
    }
endServing:
    do
    :: atomic { isLeading && status[0] == none -> begin(0) }
    :: atomic { isLeading && status[1] == none && mayFallBack -> isFallback = true; begin(1) }
    /* The merchant may try again after any failure. */
    :: atomic { isLeading && status[1] == none && status[0] == unproven -> begin(1) }
#ifdef ANSWERS_FIRST
    :: atomic { !isLeading && approvalTold[0] -> approvalTold[0] = false }
#endif
    ATTEMPT_STEPS(0)
    ATTEMPT_STEPS(1)
    EFFECT_STEPS(0, 0)
    EFFECT_STEPS(1, 0)
    EFFECT_STEPS(2, 1)
    EFFECT_STEPS(3, 1)
    od
}

proctype Election() {
    if
    :: term = 2
    :: skip
    fi
}

/* ---- The network, and the processor at its end ---- */

inline hold(a) {
#ifdef SELLS
    host[a] = taken;
    promise(takenUnasked, status[a] == captured);
#else
    host[a] = held;
#endif
    approvalTold[a] = true;
    promise(heldTwice, !(isFallback && hasMoney(0) && hasMoney(1)))
}

inline decideRequest(a) {
    request[a] = over;
    if
    :: host[a] == nothing -> hold(a); answer[a] = yes
    :: host[a] == nothing -> host[a] = denied; answer[a] = no
    :: host[a] == nothing -> host[a] = waiting; answer[a] = later
    :: else
    fi
}

#ifdef PREPARES
#define isClosable(a) (host[a] != taken)
#else
#define isClosable(a) (host[a] == held)
#endif

inline applyEffect(k, a) {
    flying[k] = false;
    if
    :: stored[k] != silence
    :: else ->
        if
        :: !isClose(k, a) && host[a] == held ->
            host[a] = taken;
            stored[k] = yes;
            promise(takenTwice, !(host[0] == taken && host[1] == taken))
        :: isClose(k, a) && isClosable(a) ->
#ifdef WITNESS_LATE
            promise(witness, !(k == 1 && host[a] == held));
#endif
            host[a] = released;
            stored[k] = yes
#ifndef PREPARES
        :: else -> stored[k] = no
        fi;
        resultTold[k] = stored[k]
    fi;
    reply[k] = (effect[k] == open -> later : silence)
#else
        fi
    fi;
    reply[k] = (effect[k] == open -> stored[k] : silence)
#endif
}

#ifdef LOSES_NOTICES
#define mayLoseNotices true
#else
#define mayLoseNotices false
#endif

#define REQUEST_WAYS(a) \
    :: atomic { request[a] == onWire -> decideRequest(a) } \
    :: atomic { request[a] == onWire -> request[a] = over } \
    :: atomic { answer[a] != silence -> answer[a] = silence } \
    /* The customer passes the challenge, or leaves it. */ \
    :: atomic { host[a] == waiting -> hold(a) } \
    :: atomic { host[a] == waiting -> host[a] = denied } \
    :: atomic { mayLoseNotices && approvalTold[a] -> approvalTold[a] = false }

#define EFFECT_WAYS(k, a) \
    :: atomic { flying[k] -> applyEffect(k, a) } \
    :: atomic { flying[k] && losses > 0 -> losses--; flying[k] = false } \
    :: atomic { reply[k] != silence && losses > 0 -> losses--; reply[k] = silence } \
    :: atomic { mayLoseNotices && resultTold[k] != silence -> resultTold[k] = silence }

proctype Network() {
endQuiet:
    do
    REQUEST_WAYS(0)
    REQUEST_WAYS(1)
    EFFECT_WAYS(0, 0)
    EFFECT_WAYS(1, 0)
    EFFECT_WAYS(2, 1)
    EFFECT_WAYS(3, 1)
    od
}

/* ---- When nothing can happen any more ---- */

#define isOver(a) (status[a] != preparing && !isUndecided(a) && status[a] != closing \
    && effect[2 * a] != open && effect[2 * a + 1] != open)
#define isEmpty(a) (host[a] != held || (mayLoseNotices && status[a] == unproven))

proctype Audit() {
    atomic {
        timeout;
        promise(leftOpen, isOver(0) && isOver(1));
        promise(leftHeld, isEmpty(0) && isEmpty(1))
    }
}

init {
    atomic {
        run Leader(1);
        run Leader(2);
        run Election();
        run Network();
        run Audit()
    }
}
