------------------------------- MODULE Balsa -------------------------------
(* Balsa's consensus protocol. Model.tla checks its safety in small clusters, and Trace.tla checks runs of the real core against it.

   There are no clocks, so a timeout can fire at any step. A message that was sent stays available forever and need never arrive,
   which covers loss, delay, duplication and reordering. A leader only appends, so its log and commit index stand for all its
   AppendEntries, heartbeats and snapshots. Replies that refuse a request matter only for their term.

   An entry is identified by its index and term, and commands have no content. Logs keep the prefix that a snapshot covers. *)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS Server, InitialVoters, MaxTerm

VARIABLES
    node,       \* by server: its memory
    queue,      \* by server: the writes that wait for a sync, oldest first
    disk,       \* by server: its durable term, vote, log and repair target
    snapshot,   \* by server: the entries in its newest durable snapshot
    led,        \* by term: its leader, with that leader's latest log and commit index
    sent,       \* by term: the other messages
    committed   \* the longest committed log; only the properties read it

vars == <<node, queue, disk, snapshot, led, sent, committed>>

None == 0
Max(a, b) == IF a > b THEN a ELSE b

-----------------------------------------------------------------------------
(* Logs. A position is <<term, index>>. *)

Prefix(log, k) == SubSeq(log, 1, k)
IsPrefix(a, b) == Len(a) <= Len(b) /\ a = Prefix(b, Len(a))
TermAt(log, k) == IF k = 0 THEN 0 ELSE log[k].term
Last(log) == <<TermAt(log, Len(log)), Len(log)>>
Has(log, other, k) == k <= Len(log) /\ TermAt(log, k) = TermAt(other, k)
AsUpToDate(p, q) == p[1] > q[1] \/ (p[1] = q[1] /\ p[2] >= q[2])
Nothing == <<0, 0>>
Unknown == 1000000000   \* an index beyond any log

-----------------------------------------------------------------------------
(* Memberships. A voter is <<server, store id>>, where the id is None until a leader records it. A joint membership has old voters.
   All other servers are learners. Each entry holds the index of the membership that is in effect there. *)

Initial == [voters |-> {<<i, None>> : i \in InitialVoters}, old |-> {}]
MembershipIndex(log, k) == IF k = 0 THEN 0 ELSE log[k].since
MembershipAt(log, k) == IF MembershipIndex(log, k) = 0 THEN Initial ELSE log[log[k].since].holds[1]
Membership(n) == MembershipAt(n.log, Len(n.log))
Command(n) == [term |-> n.term, since |-> MembershipIndex(n.log, Len(n.log)), holds |-> <<>>]
Change(n, m) == [term |-> n.term, since |-> Len(n.log) + 1, holds |-> <<m>>]

Self(i) == <<i, node[i].store>>
Ids(voters) == {v[1] : v \in voters}
All(m) == m.voters \cup m.old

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
     store |-> store, role |-> "follower", commit |-> commit, matched |-> 0, bound |-> Nothing]
Stored(n) == [term |-> n.term, vote |-> n.vote, log |-> n.log, target |-> n.target]
IsDurable(i, k) == Has(disk[i].log, node[i].log, k) \/ Has(snapshot[i], node[i].log, k)

NoMessages == [preVoteRequests |-> {}, preVotes |-> {}, voteRequests |-> {}, votes |-> {}, acks |-> {}, reads |-> <<>>, echoes |-> {}]
NoLeader == [leaders |-> {}, log |-> <<>>, commit |-> 0]

Init ==
    /\ node = [i \in Server |-> Started(EmptyDisk, 1, 0)]
    /\ queue = [i \in Server |-> <<>>]
    /\ disk = [i \in Server |-> EmptyDisk]
    /\ snapshot = [i \in Server |-> <<>>]
    /\ led = [t \in 0..MaxTerm |-> NoLeader]
    /\ sent = [t \in 0..MaxTerm |-> NoMessages]
    /\ committed = <<>>

\* A leader sends its entries at once, before they are on its own disk.
Become(i, n) ==
    /\ node' = [node EXCEPT ![i] = n]
    /\ led' = IF n.role # "leader" THEN led
              ELSE [led EXCEPT ![n.term] = [leaders |-> @.leaders \cup {Self(i)}, log |-> n.log, commit |-> n.commit]]
    /\ committed' = IF n.commit > Len(committed) THEN Prefix(n.log, n.commit) ELSE committed

\* Acks and heartbeat echoes are <<sender, number>>. Each implies the lower numbers, so only the highest is kept.
Reached(replies, k) == {r[1] : r \in {r \in replies : r[2] >= k}}
Raise(replies, sender, k) ==
    IF k = 0 \/ sender \in Reached(replies, k) THEN replies ELSE {r \in replies : r[1] # sender} \cup {<<sender, k>>}

Update(i, n) == Become(i, n) /\ UNCHANGED <<queue, disk, snapshot, sent>>
Send(messages) == sent' = messages /\ UNCHANGED <<node, queue, disk, snapshot, led, committed>>
Write(i, n) ==
    /\ Become(i, n)
    /\ queue' = [queue EXCEPT ![i] = Append(@, [disk |-> Stored(n), asks |-> n.role = "candidate", acks |-> n.matched])]
    /\ UNCHANGED <<disk, snapshot, sent>>

\* A vote is <<sender, candidate, the sender's last position>>, and may be repeated. With a later position that adds nothing.
WithVote(messages, i, d) ==
    IF d.vote = None \/ \E v \in messages[d.term].votes : v[1] = Self(i) /\ v[2] = d.vote /\ AsUpToDate(Last(d.log), v[3]) THEN messages
    ELSE [messages EXCEPT ![d.term].votes = @ \cup {<<Self(i), d.vote, Last(d.log)>>}]

\* Vote requests, votes and acks leave only after the sync. A candidate's own vote is no exception.
Sync(i) ==
    /\ queue[i] # <<>>
    /\ \E w \in {Head(queue[i])} :
        /\ disk' = [disk EXCEPT ![i] = w.disk]
        /\ sent' = [WithVote(sent, i, w.disk) EXCEPT
                       ![w.disk.term].voteRequests = IF w.asks THEN @ \cup {<<i, Last(w.disk.log)>>} ELSE @,
                       ![w.disk.term].acks = Raise(@, Self(i), w.acks)]
    /\ queue' = [queue EXCEPT ![i] = Tail(@)]
    /\ UNCHANGED <<node, snapshot, led, committed>>

-----------------------------------------------------------------------------
(* Elections. A request is <<candidate, its last position>>, and a grant begins with <<sender, candidate>>. *)

InTerm(n, t) == [n EXCEPT !.term = t, !.vote = None, !.role = "follower", !.matched = 0]
Supporters(grants, i) == {g[1] : g \in {g \in grants : g[2] = i}}
Supports(n, request) == n.target = Nothing /\ AsUpToDate(request[2], Last(n.log))

\* A server that its latest membership removes may hold the only copy of that entry, so it campaigns until the entry is committed.
MayCampaign(i) ==
    LET n == node[i]
        since == MembershipIndex(n.log, Len(n.log))
    IN  /\ n.role # "leader" /\ n.target = Nothing /\ n.term < MaxTerm
        /\ IF i \in Ids(All(Membership(n))) THEN \E v \in All(Membership(n)) : CountsAs(Self(i), v)
           ELSE since > n.commit /\ \E former \in All(MembershipAt(n.log, since - 1)) : CountsAs(Self(i), former)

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

\* A vote from a more up-to-date log was meant for a store that the candidate has lost. A new leader appends a no-op.
Win(i) ==
    LET n == node[i]
        votes == {v \in sent[n.term].votes : AsUpToDate(Last(n.log), v[3])}
    IN  /\ n.role = "candidate" /\ IsQuorum(Supporters(votes, i), Membership(n))
        /\ Write(i, [n EXCEPT !.role = "leader", !.log = Append(@, Command(n))])

-----------------------------------------------------------------------------
(* Replication. *)

Leads(i) == node[i].role = "leader"
Follows(i) == node[i].role = "follower" /\ led[node[i].term].leaders # {}
HasCommittedInTerm(n) == TermAt(n.log, n.commit) = n.term

Propose(i, count) == Leads(i) /\ Write(i, [node[i] EXCEPT !.log = @ \o [k \in 1..count |-> Command(node[i])]])

\* A membership takes effect when it is appended.
Reconfigure(i, m) ==
    LET n == node[i]
    IN  /\ Leads(i) /\ HasCommittedInTerm(n) /\ MembershipIndex(n.log, Len(n.log)) <= n.commit
        /\ MayFollow(Membership(n), m) = TRUE
        /\ Write(i, [n EXCEPT !.log = Append(@, Change(n, m))])

\* An AppendEntries with the entries after "previous", up to "last". Only a conflict truncates the log.
Accept(i, previous, last) ==
    LET n == node[i]
        from == led[n.term].log
        merged == IF Has(n.log, from, last) THEN n.log ELSE Prefix(n.log, previous) \o SubSeq(from, previous + 1, last)
    IN  /\ Follows(i) /\ n.commit <= previous /\ previous <= last /\ last <= Len(from)
        /\ Has(n.log, from, previous)
        /\ Write(i, Repaired([n EXCEPT !.log = merged, !.matched = Max(@, last)]))

\* The reply to entries or a snapshot below the commit index.
AckCommitted(i) == Follows(i) /\ node[i].commit > node[i].matched /\ Write(i, [node[i] EXCEPT !.matched = node[i].commit])

\* The leader counts itself only once its own copy is durable, and does not wait for that if the followers are a quorum.
Commit(i, k) ==
    LET n == node[i]
    IN  /\ Leads(i) /\ n.commit < k /\ k <= Len(n.log)
        /\ n.log[k].term = n.term
        /\ IsQuorum(Reached(sent[n.term].acks, k) \cup (IF IsDurable(i, k) THEN {Self(i)} ELSE {}), Membership(n))
        /\ Update(i, [n EXCEPT !.commit = k])

LearnCommit(i, k) ==
    LET n == node[i]
    IN  /\ Follows(i) /\ n.commit < k /\ k <= led[n.term].commit
        /\ k <= IF Last(n.log)[1] = n.term THEN Len(n.log) ELSE n.matched
        /\ Update(i, [n EXCEPT !.commit = k])

-----------------------------------------------------------------------------
(* Snapshots. A server takes or receives one of entries that a leader has reported as committed. It bypasses the queue of writes. *)

SaveSnapshot(i, t, k) ==
    /\ t <= node[i].term /\ Len(snapshot[i]) < k /\ k <= led[t].commit
    /\ snapshot' = [snapshot EXCEPT ![i] = Prefix(led[t].log, k)]
    /\ UNCHANGED <<node, queue, disk, led, sent, committed>>

WithSnapshot(n, entries) == Repaired(IF Has(n.log, entries, Len(entries)) THEN n ELSE [n EXCEPT !.log = entries])

InstallSnapshot(i, k) ==
    /\ node[i].commit < k /\ k <= Len(snapshot[i])
    /\ Write(i, [WithSnapshot(node[i], Prefix(snapshot[i], k)) EXCEPT !.commit = k])

-----------------------------------------------------------------------------
(* ReadIndex. The heartbeats that follow a leader's r-th read have round r. Echoes do not wait for the disk. *)

Read(i) == Leads(i) /\ Send([sent EXCEPT ![node[i].term].reads = Append(@, [commit |-> node[i].commit, mustSee |-> Len(committed)])])

Echo(i, r) == Follows(i) /\ r <= Len(sent[node[i].term].reads) /\ Send([sent EXCEPT ![node[i].term].echoes = Raise(@, Self(i), r)])

\* Whether a leader may answer its r-th read with read index k.
MayServe(i, r, k) ==
    LET n == node[i]
    IN  /\ Leads(i) /\ r \in 1..Len(sent[n.term].reads)
        /\ sent[n.term].reads[r].commit <= k /\ k <= n.commit /\ TermAt(n.log, k) = n.term
        /\ IsQuorum(Reached(sent[n.term].echoes, r) \cup {Self(i)}, Membership(n))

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
    IN  /\ Become(i, Started(recovered, store, Len(entries)))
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

\* The leader answers a request that the server sent since its restart.
LearnRepairBound(i) ==
    Follows(i) /\ node[i].target[2] = Unknown /\ Update(i, [node[i] EXCEPT !.bound = Last(led[node[i].term].log)])

FinishRepair(i) ==
    LET n == node[i]
    IN  /\ n.target # Nothing /\ n.bound # Nothing /\ AsUpToDate(Last(n.log), n.bound) /\ IsDurable(i, n.bound[2])
        /\ Write(i, [n EXCEPT !.target = Nothing])

-----------------------------------------------------------------------------

Next == \E i \in Server :
    \/ Sync(i) \/ StepDown(i) \/ RequestPreVote(i) \/ WinPreVote(i) \/ Campaign(i) \/ Win(i) \/ AckCommitted(i)
    \/ Read(i) \/ Crash(i) \/ Wipe(i) \/ LearnRepairBound(i) \/ FinishRepair(i)
    \/ \E voters, old \in SUBSET (Server \X Nat) : Reconfigure(i, [voters |-> voters, old |-> old])
    \/ \E t \in 0..MaxTerm, j, k \in Nat, position \in Nat \X Nat, candidate \in Server :
        \/ AdoptTerm(i, t) \/ GrantPreVote(i, t, <<candidate, position>>) \/ Vote(i, <<candidate, position>>)
        \/ Accept(i, j, k) \/ Commit(i, k) \/ LearnCommit(i, k) \/ SaveSnapshot(i, t, k) \/ InstallSnapshot(i, k) \/ Echo(i, k)
        \/ Propose(i, k)
        \/ j <= Len(led[t].log) /\ Corrupt(i, k, Prefix(led[t].log, j), position)

Spec == Init /\ [][Next]_vars

HasStoreIds(log, k) == \A v \in All(MembershipAt(log, k)) : v[2] # None

\* The properties assume this of every Wipe(i): all other servers have stored the store ids, including i's, and keep them.
StoreIdsAreKnown(i) ==
    \A j \in Server \ {i} : \E k \in 1..Len(committed) :
        Has(disk[j].log, committed, k) /\ HasStoreIds(committed, k) /\ i \in Ids(All(MembershipAt(committed, k)))

\* They also assume this of every Campaign(i): no vote from before the store ids is still on its way to a lost store.
NoEarlyVoteIsInFlight(i) == \A v \in sent[node[i].term + 1].votes : v[2] = i => HasStoreIds(led[v[3][1]].log, v[3][2])

ElectionSafety == \A t \in 0..MaxTerm : Cardinality(led[t].leaders) <= 1

LogMatching == \A i \in Server : IsPrefix(node[i].log, led[Last(node[i].log)[1]].log)

LeaderCompleteness ==
    LET terms == {t \in 0..MaxTerm : led[t].leaders # {}}
    IN  \A t, u \in terms : t < u => IsPrefix(Prefix(led[t].log, led[t].commit), led[u].log)

StateMachineSafety == \A i \in Server : IsPrefix(Prefix(node[i].log, node[i].commit), committed) /\ IsPrefix(snapshot[i], committed)

IsFresh(i, r, k) == k >= sent[node[i].term].reads[r].mustSee
ReadsAreFresh == \A i \in Server : \A r \in 1..Len(sent[node[i].term].reads), k \in 1..node[i].commit : MayServe(i, r, k) => IsFresh(i, r, k)
=============================================================================
