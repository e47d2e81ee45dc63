/*
 * Can one dishonest node of three make two histories final, although the honest nodes reach each other?
 *
 * This is a model of "The rule for cosigning" in section 10 of the specification. Spin tries every order of the steps
 * below, and reports one in which both honest nodes cosign although one of them got the other's answer.
 *
 * The liar has no state here, because it does whatever helps: it gives the honest nodes 0 and 1 different histories,
 * signs both, issues a ticket whenever it is asked, and confirms every ticket. The honest nodes may restart after any
 * step, and any question or answer between them may be lost.
 */

/* What each honest node has on disk. */
bool hasShown[2];  /* its head, which contradicts the other node's */
bool hasTicket[2]; /* from the liar */

/* What each honest node loses in a restart. */
bool running[2] = true;
bool hasHeard[2];   /* the other node's head */
bool hasAsked[2];   /* its question after showing its head has ended */
bool hasReached[2]; /* that question was answered */

bool hasCosigned[2];
bool cosignedAfterAnswer; /* by at least one of the two */

/* Each MISTAKE takes out one rule. check.sh expects a fork for each, which shows that the rule is needed. */
#if MISTAKE == 1 /* a node answers the missing peer before it has deleted its tickets */
#define KEEPS_TICKET true
#else
#define KEEPS_TICKET false
#endif
#if MISTAKE == 2 /* tickets are saved although the ledger lacks a head that the node has heard */
#define MAY_SAVE_TICKET(node) true
#else
#define MAY_SAVE_TICKET(node) (!hasHeard[node])
#endif
#if MISTAKE == 3 /* a signer uses a question that it sent before it showed its head */
#define MAY_ASK(node) true
#else
#define MAY_ASK(node) hasShown[node]
#endif

/* A question or an answer of the other honest node arrives. */
inline hear(node) {
	hasHeard[node] = hasHeard[node] || hasShown[1 - node];
	hasTicket[node] = hasTicket[node] && KEEPS_TICKET
}

inline exchange(node) {
	hear((1 - node));
	hear(node)
}

active [2] proctype honest() {
	do
	/* The steps of the rule: show the head, ask the other node, and cosign unless its head contradicts. */
	:: d_step { running[_pid] -> hasShown[_pid] = true }
	:: d_step { running[_pid] && MAY_ASK(_pid) && !hasAsked[_pid] -> exchange(_pid); hasAsked[_pid] = true; hasReached[_pid] = true }
	:: d_step { running[_pid] && MAY_ASK(_pid) -> hasAsked[_pid] = true } /* the question fails */
	:: d_step {
		running[_pid] && hasShown[_pid] && hasAsked[_pid] && !hasHeard[_pid] && !hasCosigned[_pid] ->
		hasCosigned[_pid] = true;
		cosignedAfterAnswer = cosignedAfterAnswer || hasReached[_pid];
		assert(!(hasCosigned[0] && hasCosigned[1] && cosignedAfterAnswer))
	}

	/* A question of the other node arrives, and its answer is lost. */
	:: d_step { hear(_pid) }

	/* The node restarts, and then needs either the other honest node's answer or the liar's word. */
	:: d_step { running[_pid] && MAY_SAVE_TICKET(_pid) -> hasTicket[_pid] = true }
	:: d_step { running[_pid] = false; hasHeard[_pid] = false; hasAsked[_pid] = false; hasReached[_pid] = false }
	:: d_step { !running[_pid] -> exchange(_pid); running[_pid] = true }
	:: d_step { !running[_pid] && hasTicket[_pid] -> running[_pid] = true }
	od
}
