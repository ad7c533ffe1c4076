------------------------------- MODULE Balsa -------------------------------
(* Balsa's consensus protocol. Model.tla checks its safety in small clusters, and Trace.tla checks runs of the real core against it.

   There are no clocks, so a timeout can fire at any step. A message that was sent stays available forever and need never arrive,
   which covers loss, delay, duplication and reordering. A leader only appends, so its log and commit index stand for all its
   AppendEntries, heartbeats and snapshots. Replies that refuse a request matter only for their term.

   Within a history, an entry is identified by its index and term. Commands have no content. Logs keep the prefix that a snapshot
   covers. *)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS
    Server, InitialVoters, MaxTerm,
    Unmarked    \* the servers whose first store was created by a release that did not mark its stores

VARIABLES
    node,       \* by server: its memory
    queue,      \* by server: the writes that wait for a sync, oldest first
    disk,       \* by server: its durable term, vote, log and repair target
    snapshot,   \* by server: the entries in its newest durable snapshot
    led,        \* by term and leader: that leader's latest log and commit index
    sent,       \* by term: the other messages
    committed   \* by history: the longest committed log; only the properties read it

vars == <<node, queue, disk, snapshot, led, sent, committed>>

None == 0
Max(a, b) == IF a > b THEN a ELSE b

-----------------------------------------------------------------------------
(* Logs. A position is <<term, index>>. A server that is elected with an empty log starts a history, whose id is in the first entry.
   Servers that lost their disks can start another history beside the first. Every message carries its sender's history id. *)

Prefix(log, k) == SubSeq(log, 1, k)
IsPrefix(a, b) == Len(a) <= Len(b) /\ a = Prefix(b, Len(a))
TermAt(log, k) == IF k = 0 THEN 0 ELSE log[k].term
Last(log) == <<TermAt(log, Len(log)), Len(log)>>
History(log) == IF log = <<>> THEN <<>> ELSE log[1].history
SameHistory(a, b) == History(a) = History(b)
Has(log, other, k) == k <= Len(log) /\ TermAt(log, k) = TermAt(other, k) /\ (k > 0 => SameHistory(log, other))
AsUpToDate(p, q) == p[1] > q[1] \/ (p[1] = q[1] /\ p[2] >= q[2])
Nothing == <<0, 0>>
Unknown == 1000000000   \* an index beyond any log

\* Each term begins with a no-op. Leaders append other entries only once the first entry is committed, so a log with one proves that commit.
IsNoOp(log, k) == TermAt(log, k) # TermAt(log, k - 1)
ProvesHistory(log) == \E k \in 2..Len(log) : ~IsNoOp(log, k)
KnowsHistory(n) == n.commit > 0 \/ ProvesHistory(n.log)

-----------------------------------------------------------------------------
(* Memberships. A voter is <<server, store id>>, or an empty seat if the id is None. A joint membership has old voters. All other servers
   are learners. The first entry holds the initial voters with their stores, and counts as a membership. Each entry holds the index of
   the membership that is in effect there. *)

Initial == [voters |-> {<<i, None>> : i \in InitialVoters}, old |-> {}]
MembershipIndex(log, k) == IF k = 0 THEN 0 ELSE log[k].since
MembershipAt(log, k) == IF MembershipIndex(log, k) = 0 THEN Initial ELSE log[log[k].since].holds[1]
Membership(n) == MembershipAt(n.log, Len(n.log))
Command(n) == [term |-> n.term, since |-> MembershipIndex(n.log, Len(n.log)), holds |-> <<>>]
Change(n, m) == [term |-> n.term, since |-> Len(n.log) + 1, holds |-> <<m>>]

Self(i) == <<i, node[i].store>>
Ids(voters) == {v[1] : v \in voters}
All(m) == m.voters \cup m.old
EmptySeats(m) == Ids({v \in All(m) : v[2] = None})
IsMarked(store) == store \notin Unmarked \X {1}

\* A reply from another store than the recorded one does not count.
CountsAs(sender, voter) == sender[1] = voter[1] /\ voter[2] \in {None, sender[2]}
IsMajority(senders, voters) == 2 * Cardinality({v \in voters : \E s \in senders : CountsAs(s, v)}) > Cardinality(voters)
IsQuorum(senders, m) == IsMajority(senders, m.voters) /\ (m.old = {} \/ IsMajority(senders, m.old))

\* One voter comes or goes, or a joint membership begins or ends. A new voter has a store id, and a voter's id never changes.
MayFollow(m, next) ==
    /\ CASE m.old # {} -> next.old = {} /\ Ids(next.voters) = Ids(m.voters)
         [] m.old = {} /\ next.old # {} -> Ids(next.old) = Ids(m.voters)
         [] OTHER -> Cardinality((Ids(m.voters) \ Ids(next.voters)) \cup (Ids(next.voters) \ Ids(m.voters))) <= 1
    /\ \A v \in All(next) \ All(m) : v[2] # None /\ \A w \in All(m) : w[1] = v[1] => w[2] = None

-----------------------------------------------------------------------------
(* Memory and disk. A server whose log lost entries is under repair: "target" is then the position that it must reach again.
   A follower's log is known to equal its leader's up to "matched". *)

EmptyDisk == [term |-> 0, vote |-> None, log |-> <<>>, target |-> Nothing]
Repaired(n) == IF AsUpToDate(Last(n.log), n.target) THEN [n EXCEPT !.target = Nothing] ELSE n
Started(d, store, commit) ==
    [term |-> d.term, vote |-> d.vote, log |-> d.log, target |-> d.target,
     store |-> store, role |-> "follower", commit |-> commit, matched |-> 0, bound |-> Nothing, confirmation |-> <<>>,
     elders |-> {}]
Stored(n) == [term |-> n.term, vote |-> n.vote, log |-> n.log, target |-> n.target]
IsDurable(i, k) == Has(disk[i].log, node[i].log, k) \/ Has(snapshot[i], node[i].log, k)

NoMessages == [preVoteRequests |-> {}, preVotes |-> {}, voteRequests |-> {}, votes |-> {}, acks |-> {}, reads |-> <<>>, echoes |-> {}]
Leaders(t) == {led[t][store] : store \in DOMAIN led[t]}
Committed(log) == IF History(log) \in DOMAIN committed THEN committed[History(log)] ELSE <<>>

Init ==
    /\ node = [i \in Server |-> Started(EmptyDisk, 1, 0)]
    /\ queue = [i \in Server |-> <<>>]
    /\ disk = [i \in Server |-> EmptyDisk]
    /\ snapshot = [i \in Server |-> <<>>]
    /\ led = [t \in 0..MaxTerm |-> <<>>]
    /\ sent = [t \in 0..MaxTerm |-> NoMessages]
    /\ committed = <<>>

\* A leader sends its entries at once, before they are on its own disk.
Become(i, n) ==
    /\ node' = [node EXCEPT ![i] = n]
    /\ led' = IF n.role # "leader" THEN led
              ELSE [led EXCEPT ![n.term] = (Self(i) :> [log |-> n.log, commit |-> n.commit]) @@ @]
    /\ committed' = IF n.commit > Len(Committed(n.log)) THEN (History(n.log) :> Prefix(n.log, n.commit)) @@ committed ELSE committed

\* Acks and heartbeat echoes are <<sender, its history, number>>. Each implies the lower numbers, so only the highest is kept.
\* A leader counts only those of its own history.
Reached(replies, log, k) == {r[1] : r \in {r \in replies : r[2] = History(log) /\ r[3] >= k}}
Raise(replies, sender, log, k) ==
    IF k = 0 \/ sender \in Reached(replies, log, k) THEN replies
    ELSE {r \in replies : <<r[1], r[2]>> # <<sender, History(log)>>} \cup {<<sender, History(log), k>>}

Update(i, n) == Become(i, n) /\ UNCHANGED <<queue, disk, snapshot, sent>>
Send(messages) == sent' = messages /\ UNCHANGED <<node, queue, disk, snapshot, led, committed>>
Pending(n) == [disk |-> Stored(n), asks |-> n.role = "candidate", acks |-> n.matched]
Write(i, n) ==
    /\ Become(i, n)
    /\ queue' = [queue EXCEPT ![i] = Append(@, Pending(n))]
    /\ UNCHANGED <<disk, snapshot, sent>>

\* A vote is <<sender, candidate, the sender's last position>>, and may be repeated. With a later position that adds nothing.
WithVote(messages, i, d) ==
    IF d.vote = None \/ \E v \in messages[d.term].votes : v[1] = Self(i) /\ v[2] = d.vote /\ AsUpToDate(Last(d.log), v[3]) THEN messages
    ELSE [messages EXCEPT ![d.term].votes = @ \cup {<<Self(i), d.vote, Last(d.log)>>}]

\* Vote requests, votes and acks leave only after the sync. A candidate's own vote is no exception.
Persist(i, w) ==
    /\ disk' = [disk EXCEPT ![i] = w.disk]
    /\ sent' = [WithVote(sent, i, w.disk) EXCEPT
                   ![w.disk.term].voteRequests = IF w.asks THEN @ \cup {<<i, Last(w.disk.log)>>} ELSE @,
                   ![w.disk.term].acks = Raise(@, Self(i), w.disk.log, w.acks)]

Sync(i) ==
    /\ queue[i] # <<>>
    /\ \E w \in {Head(queue[i])} : Persist(i, w)
    /\ queue' = [queue EXCEPT ![i] = Tail(@)]
    /\ UNCHANGED <<node, snapshot, led, committed>>

-----------------------------------------------------------------------------
(* Elections. A request is <<candidate, its last position>>, and a grant begins with <<sender, candidate>>. Terms and votes pass
   between histories here, although the real nodes drop most of them. *)

InTerm(n, t) == [n EXCEPT !.term = t, !.vote = None, !.role = "follower", !.matched = 0]
Supporters(grants, i) == {g[1] : g \in {g \in grants : g[2] = i}}
Supports(n, request) == n.target = Nothing /\ AsUpToDate(request[2], Last(n.log))

\* Server j confirms that its log names no other store for i. A confirmation is <<sender, its last position>>. It is addressed to
\* i's store, which can use it at any later time.
TakeConfirmation(i, sender, last) == Update(i, [node[i] EXCEPT !.confirmation = <<sender, last>>])
ConfirmSeat(i, j) ==
    /\ node[j].target = Nothing /\ (\E v \in All(Membership(node[j])) : CountsAs(Self(i), v)) = TRUE
    /\ TakeConfirmation(i, Self(j), Last(node[j].log))
IsConfirmed(n, m) == n.confirmation # <<>> /\ n.confirmation[1] \in All(m) /\ AsUpToDate(Last(n.log), n.confirmation[2])

\* A marked store may have copied only the start of a log, so an empty seat does not show that it is a voter.
\* The code also has a rule for a first entry that names no store. Only an earlier release writes that, so it cannot occur here.
HoldsSeat(i, m) ==
    \E voter \in All(m) :
        IF IsMarked(Self(i)) /\ node[i].log # <<>> /\ ~IsConfirmed(node[i], m) THEN voter = Self(i) ELSE CountsAs(Self(i), voter)

\* A server that its latest membership removes may hold the only copy of that entry, so it campaigns until the entry is committed.
MayCampaign(i) ==
    LET n == node[i]
        since == MembershipIndex(n.log, Len(n.log))
    IN  /\ n.role # "leader" /\ n.target = Nothing /\ n.term < MaxTerm
        /\ IF i \in Ids(All(Membership(n))) THEN HoldsSeat(i, Membership(n))
           ELSE since > n.commit /\ HoldsSeat(i, MembershipAt(n.log, since - 1))

AdoptTerm(i, t) == t > node[i].term /\ Write(i, InTerm(node[i], t))

StepDown(i) == node[i].role # "follower" /\ Update(i, [node[i] EXCEPT !.role = "follower"])

RequestPreVote(i) == MayCampaign(i) /\ Send([sent EXCEPT ![node[i].term].preVoteRequests = @ \cup {<<i, Last(node[i].log)>>}])

GrantsPreVote(i, t, request) == request \in sent[t].preVoteRequests /\ t >= node[i].term /\ Supports(node[i], request)
GrantPreVote(i, t, request) == GrantsPreVote(i, t, request) /\ Send([sent EXCEPT ![t].preVotes = @ \cup {<<i, request[1]>>}])

\* A server campaigns directly if PreVote is off, or if its leader transfers the leadership.
Campaign(i) == MayCampaign(i) /\ Write(i, [InTerm(node[i], node[i].term + 1) EXCEPT !.vote = i, !.role = "candidate"])

\* Pre-votes carry no store id.
WinPreVote(i) ==
    LET m == Membership(node[i])
    IN  IsQuorum({v \in All(m) : v[1] \in Supporters(sent[node[i].term].preVotes, i) \cup {i}}, m) /\ Campaign(i)

Vote(i, request) ==
    LET n == node[i]
    IN  /\ request \in sent[n.term].voteRequests
        /\ n.vote = None /\ Supports(n, request)
        /\ Write(i, [n EXCEPT !.vote = request[1]])

\* A vote from a more up-to-date log was meant for a store that the candidate has lost.
Electors(i) == Supporters({v \in sent[node[i].term].votes : AsUpToDate(Last(node[i].log), v[3])}, i)
IsElected(i, m) == node[i].role = "candidate" /\ IsQuorum(Electors(i), m)

Lead(i, noOp) == Write(i, [node[i] EXCEPT !.role = "leader", !.log = Append(@, noOp)])

Win(i) == node[i].log # <<>> /\ IsElected(i, Membership(node[i])) /\ Lead(i, Command(node[i]))

\* A first leader names itself and stores that it has heard from. Each store was empty once, and messages can be late, so these are any
\* stores that have existed. A leader of an earlier release may leave seats empty, or name no store at all.
MayName(i, m) ==
    /\ m.old = {} /\ Ids(m.voters) = InitialVoters /\ Cardinality(m.voters) = Cardinality(InitialVoters)
    /\ \A v \in m.voters : v[2] <= node[v[1]].store
    /\ Self(i) \in m.voters \/ (m = Initial /\ ~IsMarked(Self(i)))

\* Releases up to 8 needed only a majority. This release takes no such step, but runs the logs that they have begun.
BootstrapByMajority(i, m) ==
    LET n == node[i]
    IN  /\ n.log = <<>> /\ IsElected(i, Initial) /\ MayName(i, m) = TRUE
        /\ Lead(i, [history |-> <<Self(i), n.term>>] @@ Change(n, m))

\* Every initial voter has voted, and the first entry names the stores that did. A timer or an operator may have started the election.
\* Each voter has also told the candidate's store that it is empty, so none is an "elder": a store that had entries when that one was created.
Bootstrap(i, m) == m.voters \subseteq Electors(i) /\ m.voters \cap node[i].elders = {} /\ BootstrapByMajority(i, m)

-----------------------------------------------------------------------------
(* Replication. The argument "leader" is one of Leaders(t), for the server's current term t. *)

Leads(i) == node[i].role = "leader"
HasCommittedInTerm(n) == TermAt(n.log, n.commit) = n.term

\* A server keeps a history that it knows to be committed. Any other log gives way, unless it ends in the current term.
MayCopy(i, log) ==
    LET n == node[i]
    IN  /\ SameHistory(n.log, log) \/ n.log = <<>> \/ (~KnowsHistory(n) /\ Last(n.log)[1] < n.term)
        /\ SameHistory(snapshot[i], log) \/ snapshot[i] = <<>>
Hears(i, leader) == node[i].role = "follower" /\ MayCopy(i, leader.log) = TRUE
Follows(i, leader) == node[i].role = "follower" /\ SameHistory(node[i].log, leader.log)
Copied(n, log) == [n EXCEPT !.log = log, !.matched = IF SameHistory(n.log, log) THEN @ ELSE 0]

Propose(i, count) ==
    /\ Leads(i) /\ (KnowsHistory(node[i]) \/ InitialVoters = {i}) = TRUE
    /\ Write(i, [node[i] EXCEPT !.log = @ \o [k \in 1..count |-> Command(node[i])]])

\* A membership takes effect when it is appended.
Reconfigure(i, m) ==
    LET n == node[i]
    IN  /\ Leads(i) /\ HasCommittedInTerm(n) /\ MembershipIndex(n.log, Len(n.log)) <= n.commit
        /\ MayFollow(Membership(n), m) = TRUE
        /\ Write(i, [n EXCEPT !.log = Append(@, Change(n, m))])

\* An AppendEntries with the entries after "previous", up to "last". Only a conflict truncates the log.
Accept(i, leader, previous, last) ==
    LET n == node[i]
        from == leader.log
        merged == IF Has(n.log, from, last) THEN n.log ELSE Prefix(n.log, previous) \o SubSeq(from, previous + 1, last)
    IN  /\ Hears(i, leader) /\ n.commit <= previous /\ previous <= last /\ last <= Len(from)
        /\ Has(n.log, from, previous) = TRUE
        /\ Write(i, Repaired([Copied(n, merged) EXCEPT !.matched = Max(@, last)]))

\* The reply to entries or a snapshot below the commit index.
AckCommitted(i, leader) == Follows(i, leader) /\ node[i].commit > node[i].matched /\ Write(i, [node[i] EXCEPT !.matched = node[i].commit])

\* The leader counts itself only once its own copy is durable, and does not wait for that if the followers are a quorum.
Commit(i, k) ==
    LET n == node[i]
    IN  /\ Leads(i) /\ n.commit < k /\ k <= Len(n.log)
        /\ n.log[k].term = n.term
        /\ IsQuorum(Reached(sent[n.term].acks, n.log, k) \cup (IF IsDurable(i, k) THEN {Self(i)} ELSE {}), Membership(n))
        /\ Update(i, [n EXCEPT !.commit = k])

LearnCommit(i, leader, k) ==
    LET n == node[i]
    IN  /\ Follows(i, leader) /\ n.commit < k /\ k <= leader.commit
        /\ k <= IF Last(n.log)[1] = n.term THEN Len(n.log) ELSE n.matched
        /\ Update(i, [n EXCEPT !.commit = k])

-----------------------------------------------------------------------------
(* Snapshots. A server takes or receives one of entries that a leader of its term, or of an earlier one, has reported as committed.
   It bypasses the queue of writes. *)

SaveSnapshot(i, leader, k) ==
    /\ Len(snapshot[i]) < k /\ k <= leader.commit /\ MayCopy(i, leader.log) = TRUE
    /\ snapshot' = [snapshot EXCEPT ![i] = Prefix(leader.log, k)]
    /\ UNCHANGED <<node, queue, disk, led, sent, committed>>

WithSnapshot(n, entries) == Repaired(IF Has(n.log, entries, Len(entries)) THEN n ELSE [n EXCEPT !.log = entries])

InstallSnapshot(i, k) ==
    /\ node[i].commit < k /\ k <= Len(snapshot[i])
    /\ Write(i, Repaired([Copied(node[i], WithSnapshot(node[i], Prefix(snapshot[i], k)).log) EXCEPT !.commit = k]))

-----------------------------------------------------------------------------
(* ReadIndex. The heartbeats that follow a leader's r-th read have round r. Echoes do not wait for the disk. *)

Reads(t, log) == IF History(log) \in DOMAIN sent[t].reads THEN sent[t].reads[History(log)] ELSE <<>>

Read(i) ==
    LET n == node[i]
        reads == Append(Reads(n.term, n.log), [commit |-> n.commit, mustSee |-> Len(Committed(n.log))])
    IN  Leads(i) /\ Send([sent EXCEPT ![n.term].reads = (History(n.log) :> reads) @@ @])

Echo(i, leader, r) ==
    LET n == node[i]
    IN  /\ Hears(i, leader) /\ r <= Len(Reads(n.term, leader.log))
        /\ Send([sent EXCEPT ![n.term].echoes = Raise(@, Self(i), leader.log, r)])

\* Whether a leader may answer its r-th read with read index k.
MayServe(i, r, k) ==
    LET n == node[i]
    IN  /\ Leads(i) /\ r \in 1..Len(Reads(n.term, n.log))
        /\ Reads(n.term, n.log)[r].commit <= k /\ k <= n.commit /\ TermAt(n.log, k) = n.term
        /\ IsQuorum(Reached(sent[n.term].echoes, n.log, r) \cup {Self(i)}, Membership(n))

-----------------------------------------------------------------------------
(* Faults. Each includes the restart, because a server that is down just takes no steps. *)

\* Term and vote are in another file than the log, so a crash keeps some of the pending writes of each. An append may be torn.
DisksAfterCrash(i) ==
    LET At(j) == IF j = 0 THEN disk[i] ELSE queue[i][j].disk
        Torn(j) == {[At(j - 1) EXCEPT !.log = Prefix(At(j).log, k)] : k \in {k \in 1..Len(At(j).log) : ~Has(At(j - 1).log, At(j).log, k)}}
        whole == {At(j) : j \in 0..Len(queue[i])}
    IN  {[d EXCEPT !.term = h[1], !.vote = h[2]] :
            d \in whole \cup UNION {Torn(j) : j \in 1..Len(queue[i])}, h \in {<<w.term, w.vote>> : w \in whole}}

Recover(i, found, entries, store) ==
    LET d == WithSnapshot(found, entries)
        recovered == IF Last(d.log)[1] > d.term THEN [d EXCEPT !.term = Last(d.log)[1], !.vote = None] ELSE d
        confirmation == IF store = node[i].store THEN node[i].confirmation ELSE <<>>   \* it may arrive again
        elders == IF store # node[i].store THEN {Self(j) : j \in {j \in Server \ {i} : disk[j].log # <<>>}} ELSE node[i].elders
    IN  /\ Become(i, [Started(recovered, store, Len(entries)) EXCEPT !.confirmation = confirmation, !.elders = elders])
        /\ queue' = [queue EXCEPT ![i] = <<>>]
        /\ disk' = [disk EXCEPT ![i] = recovered]
        /\ snapshot' = [snapshot EXCEPT ![i] = entries]
        /\ sent' = WithVote(sent, i, found)

Crash(i) == \E d \in DisksAfterCrash(i) : Recover(i, d, snapshot[i], node[i].store)

Wipe(i) == Recover(i, EmptyDisk, <<>>, node[i].store + 1)

\* Corruption leaves k entries of the snapshot, and another log: a shorter one, or one that had been replaced.
\* The store knows how far its log reached or, with the index Unknown, only the term.
Corrupt(i, k, log, target) ==
    \E d \in DisksAfterCrash(i) :
        /\ k <= Len(snapshot[i]) /\ AsUpToDate(target, Last(d.log)) /\ AsUpToDate(target, d.target)
        /\ Recover(i, [d EXCEPT !.log = log, !.target = target], Prefix(snapshot[i], k), node[i].store)

\* A restarted server reads its commit record. The record may be of any age, but is written only once the term of the commit is durable.
RecallCommit(i, k) ==
    LET n == node[i]
    IN  /\ n.role = "follower" /\ n.commit < k
        /\ (\E t \in 1..disk[i].term : \E leader \in Leaders(t) : k <= leader.commit /\ Has(n.log, leader.log, k) /\ IsDurable(i, k)) = TRUE
        /\ Update(i, [n EXCEPT !.commit = k])

\* A heartbeat shows that the server lacks what it acknowledged. No disk is rolled back here, so a lost store sent that ack.
BeginRepair(i) ==
    LET n == node[i]
    IN  /\ n.role = "follower" /\ n.target = Nothing /\ (\E ack \in sent[n.term].acks : ack[1][1] = i /\ ack[1] # Self(i)) = TRUE
        /\ Write(i, [n EXCEPT !.target = <<n.term, Unknown>>, !.bound = Nothing])

\* The leader answers a request that the server sent since its restart.
LearnRepairBound(i, leader) ==
    /\ Hears(i, leader) /\ node[i].target[2] = Unknown
    /\ Update(i, [node[i] EXCEPT !.bound = Last(leader.log)])

FinishRepair(i) ==
    LET n == node[i]
    IN  /\ n.target # Nothing /\ n.bound # Nothing /\ AsUpToDate(Last(n.log), n.bound) /\ IsDurable(i, n.bound[2])
        /\ Write(i, [n EXCEPT !.target = Nothing])

-----------------------------------------------------------------------------

AllLeaders == UNION {Leaders(t) : t \in 0..MaxTerm}

Next == \E i \in Server :
    \/ Sync(i) \/ StepDown(i) \/ RequestPreVote(i) \/ WinPreVote(i) \/ Campaign(i) \/ Win(i)
    \/ Read(i) \/ Crash(i) \/ Wipe(i) \/ BeginRepair(i) \/ FinishRepair(i)
    \/ \E j \in Server : ConfirmSeat(i, j)
    \/ \E m \in [voters : SUBSET (Server \X Nat), old : SUBSET (Server \X Nat)] : Bootstrap(i, m) \/ BootstrapByMajority(i, m) \/ Reconfigure(i, m)
    \/ \E t \in 0..MaxTerm, j, k \in Nat, position \in Nat \X Nat, candidate \in Server :
        \/ AdoptTerm(i, t) \/ GrantPreVote(i, t, <<candidate, position>>) \/ Vote(i, <<candidate, position>>)
        \/ Propose(i, k) \/ Commit(i, k) \/ InstallSnapshot(i, k) \/ RecallCommit(i, k)
        \/ \E leader \in Leaders(node[i].term) :
            Accept(i, leader, j, k) \/ AckCommitted(i, leader) \/ LearnCommit(i, leader, k) \/ Echo(i, leader, k) \/ LearnRepairBound(i, leader)
        \/ \E leader \in Leaders(t) :
            \/ t <= node[i].term /\ SaveSnapshot(i, leader, k)
            \/ j <= Len(leader.log) /\ Corrupt(i, k, Prefix(leader.log, j), position)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* The window that an earlier release can leave. Any store counts in an empty seat, so after BootstrapByMajority the properties assume
   that the server in such a seat loses no disk too early. After Bootstrap they assume nothing. *)

HasFilledSeat(log, i) == ProvesHistory(log) /\ i \notin EmptySeats(MembershipAt(log, Len(log)))

\* Assumed of every Wipe(i): each store that could campaign while i's seat is empty has stored a membership in which it is not.
\* That includes the stores that were removed since.
WindowIsClosed(i) ==
    \A leader \in AllLeaders : \A k \in 1..Len(leader.log), j \in Server :
        LET m == MembershipAt(leader.log, k)
            mayCampaign == Self(j) \in All(m) \/ (j \in EmptySeats(m) /\ (~IsMarked(Self(j)) \/ (j # i /\ node[j].confirmation # <<>>)))
        IN  i \in EmptySeats(m) /\ mayCampaign => HasFilledSeat(disk[j].log, i)

\* Assumed of every BootstrapByMajority(i, m): no vote that a lost store of an empty seat cast for a later term is still on its way.
NoEarlierVoteIsInFlight(i, m) ==
    \A t \in node[i].term + 1..MaxTerm : \A v \in sent[t].votes : v[1][1] \in EmptySeats(m) /\ node[v[2]].term < t => v[1] = Self(v[1][1])

-----------------------------------------------------------------------------
(* Raft's properties hold within each history. *)

ElectionSafety == \A t \in 0..MaxTerm : \A a, b \in DOMAIN led[t] : a # b => ~SameHistory(led[t][a].log, led[t][b].log)

LogMatching == \A i \in Server : node[i].log = <<>> \/ \E leader \in Leaders(Last(node[i].log)[1]) : IsPrefix(node[i].log, leader.log)

ForLaterLeaders(Property(_, _)) ==
    LET terms == {t \in 0..MaxTerm : DOMAIN led[t] # {}}
    IN  \A t, u \in terms : t < u => \A earlier \in Leaders(t), later \in Leaders(u) : Property(earlier, later)

LeaderCompleteness == ForLaterLeaders(LAMBDA a, b : SameHistory(a.log, b.log) => IsPrefix(Prefix(a.log, a.commit), b.log))

StateMachineSafety ==
    \A i \in Server : \A log \in {Prefix(node[i].log, node[i].commit), snapshot[i]} : IsPrefix(log, Committed(log))

IsFresh(i, r, k) == k >= Reads(node[i].term, node[i].log)[r].mustSee
ReadsAreFresh ==
    \A i \in Server : \A r \in 1..Len(Reads(node[i].term, node[i].log)), k \in 1..node[i].commit : MayServe(i, r, k) => IsFresh(i, r, k)

\* No other history overwrites a committed command or membership. Only corruption and the loss of the disk remove one.
KeepsCommitted(i) ==
    LET log == disk[i].log
    IN  \A k \in 1..Len(log) : ~IsNoOp(log, k) /\ Has(Committed(log), log, k) => Has(disk'[i].log, log, k)
CopiesSurvive == [][\A i \in Server : node'[i].store = node[i].store => KeepsCommitted(i)]_vars

\* Only one history commits more than no-ops, as long as the lost disks are a minority.
OneCommittedHistory == Cardinality({history \in DOMAIN committed : ProvesHistory(committed[history])}) <= 1

\* A second history needs empty stores. Without them, the properties above hold across all logs, as they do in Raft.
OneHistory ==
    /\ \A t \in 0..MaxTerm : Cardinality(DOMAIN led[t]) <= 1
    /\ ForLaterLeaders(LAMBDA a, b : a.commit > 0 => SameHistory(a.log, b.log))
=============================================================================
