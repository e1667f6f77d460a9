/* The design of draft.ts for SPIN, with the search's bounds: three faults, and five attempts for each of
   N clients. A crash is a fault that starts a client over, as a lost request or response does. */

#define CREATE 1
#define STORE 2
#define CONFIRM 3
#define MARK 4

byte stored, drafts, charges, faults, n_late, n_done;
bit paid, confirmed[16];

/* A request that has timed out can arrive at any later moment, or never. Reads have no effect. */
typedef Request { byte kind, id }
Request late[3];

inline apply(call, draft) {
  if
  :: call == CREATE -> drafts++
  :: call == STORE && stored == 0 -> stored = draft
  :: call == CONFIRM && !confirmed[draft] -> confirmed[draft] = 1; charges++; assert(charges <= 1)
  :: call == MARK -> paid = 1
  :: else -> skip
  fi
}

#define FAULT faults < 3 -> faults++
#define FAILS :: atomic { FAULT; goto again }
#define MISHAPS(k, i) FAILS \
  :: atomic { FAULT; apply(k, i); goto again } \
  :: atomic { FAULT; late[n_late].kind = k; late[n_late].id = i; n_late++; goto again }

active [3] proctype network() {
end:
  atomic {
    late[_pid].kind != 0 -> apply(late[_pid].kind, late[_pid].id);
    late[_pid].kind = 0; late[_pid].id = 0
  }
}

active [N] proctype client() {
  byte own, attempts;
  bit is_waiting;
start:
  if :: own = stored FAILS fi;
  if
  :: own == 0 ->
    if :: atomic { apply(CREATE, 0); own = drafts } MISHAPS(CREATE, 0) fi;
    if
    :: atomic { stored == 0 -> stored = own }
    :: atomic { stored != 0 -> goto again }
    MISHAPS(STORE, own)
    fi
  :: else -> skip
  fi;
  if :: is_waiting = !confirmed[own] FAILS fi;
  if
  :: is_waiting ->
    if
    :: atomic { !confirmed[own] -> apply(CONFIRM, own) }
    :: atomic { confirmed[own] -> goto again }
    MISHAPS(CONFIRM, own)
    fi
  :: else -> skip
  fi;
  if
  :: atomic { paid = 1; own = 0; is_waiting = 0; n_done++; assert(n_done < N || charges >= 1); goto done }
  MISHAPS(MARK, 0)
  fi;
again:
  atomic {
    own = 0; is_waiting = 0; attempts++;
    if :: attempts < 5 -> goto start :: else -> skip fi
  }
done:
}
