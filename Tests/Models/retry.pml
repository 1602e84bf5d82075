/* One order of a shop, two links, and a restore that loses all that the original did for it.
 *
 *   the original: attempts, until it dies ─▶ the copy: the shop's retry, beside the links' records
 *                                                └─▶ a day later: a new order under the same key
 *
 * A payment's id follows from the shop's key, and is the first such id that no payment has. The key
 * of an attempt follows from that id, the link, and the payment's turn at the link. A processor
 * acts once for a key; afterwards it refuses the key, or replays an answer with another reference.
 *
 * What is promised
 *   chargedTwice   the order is charged once; not with ANY_LINK (the retry is routed elsewhere) or
 *                  SKIPS (the original has passed over a key that never arrived)
 *   unnamed        in the end both charges of an order are known under its id or its stand-in
 *   takenUnasked   the copy captures only a hold of its own attempt
 *   undidFirst     the copy never cancels the original's payment
 *   guessed        a used key fails no payment while a record may still have its charge
 *   leftOpen       in the end no attempt waits
 *   notNew         the new order meets no used key
 *
 * What is assumed: the original is dead, and keys outlast the retry. A link's records are adopted
 * before its window closes. Closes are proven; `processor.pml` has the others.
 *
 * What must fail: OWN_KEYS, TAKES_REPLAY, TAKES_ITS_ID, FALLS_BACK, ONE_WINDOW, NEXT_AFTER_UNKNOWN,
 * NO_STAND_IN, SAME_ID, WAITS_FOR_EVER. What must be found: WITNESS_RESUMED, WITNESS_AGAIN.
 */

#define ATTEMPTS 3  /* of each cluster */
#define NONE     2  /* no link */

/* ---- The processors ---- */

/* By link and turn. The keys of OWN_KEYS, and those of another id, are always new. */
bool isUsed[2 * (ATTEMPTS + 1)];
#define key(l) isUsed[(l) * (ATTEMPTS + 1) + turn[l]]

byte lostAt = NONE;    /* the link at which the original has charged */
byte charges;

/* ---- The payment, first in the original and then in the copy ---- */

mtype = { absent, ready, pending, used, unknown, waiting, paid, failed, duplicate };
mtype status = ready;
byte link;
byte turn[2];
byte attempts;
bool hasStandIn;
bool cancels;          /* whether the merchant gives a waiting payment up */
bool isOpen[2] = true; /* the windows of doubt */

bool chargedTwice, unnamed, takenUnasked, undidFirst, guessed, leftOpen, notNew, witness;

inline promise(isBroken, condition) {
    isBroken = !(condition);
    assert(!isBroken)
}

inline charge() {
    charges++;
#if !defined(ANY_LINK) && !defined(SKIPS)
    promise(chargedTwice, charges == 1)
#endif
}

inline original() {
    do
    :: break
    :: attempts < ATTEMPTS && lostAt == NONE ->
        attempts++;
        if
        :: key(link) = true; lostAt = link; charge()
        /* A decline, a hold that was closed, or one that its death has left. */
        :: key(link) = true; turn[link]++
#ifdef SKIPS
        :: turn[link]++
#endif
        fi;
        if :: link = 1 :: skip fi
    od;
    status = absent; link = 0; attempts = 0; turn[0] = 0; turn[1] = 0
}

#ifdef OWN_KEYS
#define isRefused false
#else
#define isRefused key(link)
#endif

#ifdef ONE_WINDOW
#define isInDoubt isOpen[link]
#else
#define isInDoubt (isOpen[0] || isOpen[1])
#endif

#ifdef NO_STAND_IN
#define seesStandIn false
#else
#define seesStandIn hasStandIn
#endif

proctype Copy() {
    atomic {
        /* With an adopted payment under the id, the retry gets 409. */
        if :: status == absent -> status = ready :: else fi;
#ifdef ANY_LINK
        if :: link = 1 :: skip fi
#endif
    }
endServing:
    do
    :: atomic { status == ready && attempts < ATTEMPTS -> attempts++; status = pending }
    :: atomic { status == ready && attempts > 0 -> status = failed }
    /* The request is lost, or the leader dies before it is sent. */
    :: atomic { status == pending -> status = unknown }
    :: atomic { status == pending && isRefused -> status = used }
    :: atomic { status == pending && !isRefused ->
         key(link) = true;
         if
         :: charge(); status = paid;
#ifdef WITNESS_AGAIN
            promise(witness, turn[link] == 0 || isInDoubt)
#endif
         :: status = unknown
         /* The key was new, so the original has not come further than this link. */
         :: turn[link]++; status = ready; if :: link = 1 :: skip fi
         fi }
    /* The answer is lost, or the leader dies before its commit. */
    :: atomic { status == used -> status = unknown }
    :: atomic { status == used ->
#if defined(TAKES_REPLAY)
         promise(takenUnasked, !key(link));
#elif defined(FALLS_BACK)
         link = 1; status = ready
#else
         status = waiting
#endif
       }
    /* Closed, and retried at the same link under the same key. */
    :: atomic { status == unknown ->
#ifdef NEXT_AFTER_UNKNOWN
         turn[link]++;
#endif
         status = ready }
    /* The merchant cancels. The close goes by the attempt's own reference or intent. */
    :: atomic { status == waiting && cancels ->
#ifdef TAKES_ITS_ID
         promise(undidFirst, lostAt != link);
#endif
         status = duplicate }
    :: atomic { status == waiting && seesStandIn -> status = duplicate }
#ifndef WAITS_FOR_EVER
    :: atomic { status == waiting && !seesStandIn && !isInDoubt ->
         promise(guessed, lostAt == NONE || !isOpen[lostAt]);
         turn[link]++; status = ready }
#endif
    od
}

proctype Records(byte at) {
    atomic {
        if
        :: lostAt != at
        :: else ->
            if
            :: status == absent || status == ready || status == failed || status == waiting ->
#ifdef WITNESS_RESUMED
                promise(witness, status != waiting);
#endif
                status = paid
            :: else -> hasStandIn = true
            fi
        fi
    }
    isOpen[at] = false
}

proctype Audit() {
    atomic {
        timeout;
        promise(leftOpen, status == paid || status == failed || status == duplicate);
        promise(unnamed, charges < 2 || (status == paid && hasStandIn));
        /* The new order's id is the next one, as the retry or the records have taken the first. */
#ifdef SAME_ID
        promise(notNew, !isUsed[0])
#else
        promise(notNew, status != absent)
#endif
    }
}

init {
    atomic {
        original();
        if :: cancels = true :: skip fi;
        run Copy();
        run Records(0);
        run Records(1);
        run Audit()
    }
}
