/*
 * Can a node that is put back to an old disk image help to make a second history final?
 *
 * This is a model of "Starting" and "Tickets" in section 10 of the specification, for a quorum of two of three. Spin
 * tries every order of the steps at the end of this file, and reports one that makes both histories final.
 *
 * Node A may crash after any step, and may be put back to an image from any moment, any number of times.
 * Its peers B and C keep their disks. A fourth node, D, is about to join: it shows heads and holds tickets, but its
 * signature does not count yet.
 *
 * The model allows more than the real nodes do, which only makes a fork easier:
 *  - Raft may give any node either history, and no comparison of heads gets through.
 *  - There are no timers, so A may ask for tickets at any moment, and may delete its tickets at any moment.
 *  - The peers cosign without any condition but their own disks. It therefore does not matter which tickets A holds for
 *    them, or that a restore brings old ones back.
 */

/* A set of histories is a sum of these bits. X and Y contradict each other, and NONE is the part that both share. */
#define NONE 0
#define X 1
#define Y 2

/* A set of nodes is a sum of their bits. */
#define A 0
#define B 1
#define C 2
#define D 3
#define BIT(node) (1 << node)
#define HAS(nodes, node) ((nodes & BIT(node)) != 0)

byte head[4];     /* the history that each node has stored and shown */
byte cosigned[3]; /* for each history, the nodes that have cosigned it */

/*
 * A's tickets, each as the set of their holders. Tickets are random and never recur, so the model needs no values.
 * It only tracks which holders still have the very ticket that is in A's memory, on its disk, or in the image.
 */
byte offered;
byte saved, savedValid;
byte imageSaved, imageValid, imageHead;

/* What A loses in a crash. */
bool running = true;
byte answered; /* the peers that have answered since the start */
byte agreed;   /* the holders that have confirmed the saved tickets */
byte heard;    /* the histories in the peers' answers */
byte boundTo;

#define FITS(node, history) (head[node] == NONE || head[node] == history)
#define SHOWN_BY_HOLDER(history) \
	(HAS(boundTo, B) && head[B] == history || HAS(boundTo, C) && head[C] == history || HAS(boundTo, D) && head[D] == history)

/* Each MISTAKE takes out one rule. check.sh expects a fork for each, which shows that the rule is needed. */
#if MISTAKE == 1 /* a bound node cosigns what no holder has shown */
#define MAY_COSIGN(history) true
#else
#define MAY_COSIGN(history) (boundTo == 0 || SHOWN_BY_HOLDER(history))
#endif
#if MISTAKE == 2 /* tickets are saved although the ledger lacks a head that A has heard */
#define HAS_HEARD_HEADS true
#else
#define HAS_HEARD_HEADS ((heard & ~head[A]) == 0)
#endif
#if MISTAKE == 3 /* a holder keeps a ticket that a question does not carry */
#define IS_DELETED_BY_QUESTION false
#else
#define IS_DELETED_BY_QUESTION true
#endif
#if MISTAKE == 4 /* one holder's word is enough for a start */
#define HOLDERS_AGREE (agreed != 0)
#else
#define HOLDERS_AGREE (saved != 0 && agreed == saved)
#endif

#define IS_FINAL(history) (HAS(cosigned[history], A) + HAS(cosigned[history], B) + HAS(cosigned[history], C) >= 2)

inline cosign(node, history) {
	head[node] = history;
	cosigned[history] = cosigned[history] | BIT(node);
	assert(!(IS_FINAL(X) && IS_FINAL(Y)))
}

/*
 * A leader shows its head before it asks for signatures. If no peer in force has shown a history, A has led that round,
 * and its signature is lost with its memory. A signature that A has sent to another leader stays usable.
 */
inline endOwnRound(history) {
	if
	:: head[B] != history && head[C] != history -> cosigned[history] = 0
	:: else
	fi
}

inline crash() {
	running = false; answered = 0; agreed = 0; heard = 0; offered = 0; boundTo = saved;
	endOwnRound(X); endOwnRound(Y)
}

/* The holder deletes or replaces A's ticket, so no copy of that ticket is valid any more. */
inline dropTicket(holder) {
	offered = offered & ~BIT(holder);
	savedValid = savedValid & ~BIT(holder);
	imageValid = imageValid & ~BIT(holder)
}

inline deleteOwnTickets() { saved = 0; savedValid = 0; agreed = 0 }

/* A asks a peer, and gets the answer. The question carries A's saved ticket from that peer, if there is one. */
inline ask(peer) {
	answered = (running -> 0 : answered | BIT(peer));
	heard = heard | head[peer];
	if
	:: HAS(savedValid, peer) -> agreed = (running -> 0 : agreed | BIT(peer))
	:: else ->
		if
		:: IS_DELETED_BY_QUESTION -> dropTicket(peer)
		:: else
		fi;
		deleteOwnTickets();
		if
		:: HAS(boundTo, peer) -> boundTo = 0 /* a holder has answered without a ticket */
		:: else
		fi
	fi
}

#define STEPS_OF_HISTORY(history) \
	:: d_step { FITS(B, history) -> cosign(B, history) } \
	:: d_step { FITS(C, history) -> cosign(C, history) } \
	:: d_step { FITS(D, history) -> head[D] = history } \
	:: d_step { running && FITS(A, history) && (heard & ~history) == 0 -> head[A] = history } \
	:: d_step { running && head[A] == history && (heard & ~history) == 0 && MAY_COSIGN(history) -> cosign(A, history) }

#define STEPS_OF_PEER(peer) \
	:: d_step { ask(peer) } \
	:: d_step { running && boundTo == 0 -> dropTicket(peer); offered = offered | BIT(peer) } /* it issues a ticket */ \
	:: d_step { dropTicket(peer) } /* a delayed question arrives */

active proctype nodes() {
	do
	STEPS_OF_HISTORY(X)
	STEPS_OF_HISTORY(Y)
	STEPS_OF_PEER(B)
	STEPS_OF_PEER(C)
	STEPS_OF_PEER(D)

	/* A saves its tickets, and later deletes them, as it does when it hears a node that is no holder. */
	:: d_step {
		running && boundTo == 0 && (HAS(offered, B) || HAS(offered, C)) && HAS_HEARD_HEADS ->
		saved = offered; savedValid = offered; boundTo = offered; offered = 0; agreed = 0
	}
	:: d_step { deleteOwnTickets() }

	/* A starts when every peer in force has answered, or on its tickets. */
	:: d_step { !running && (HAS(answered, B) && HAS(answered, C) || HOLDERS_AGREE) -> running = true; answered = 0; agreed = 0 }

	/* The faults. */
	:: d_step { crash() }
	:: d_step { imageHead = head[A]; imageSaved = saved; imageValid = savedValid }
	:: d_step { head[A] = imageHead; saved = imageSaved; savedValid = imageValid; crash() }
	od
}
