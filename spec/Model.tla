------------------------------- MODULE Model -------------------------------
(* Bounds Balsa.tla, so that TLC can visit every state. Each file in models/ chooses the bounds and the features to combine. *)
EXTENDS Balsa

CONSTANTS
    Features,       \* the optional actions that Step names
    Candidates,     \* the servers that campaign
    Slow,           \* the servers that go on while a write is pending; the others sync at once
    Faulty,         \* the servers that fail
    MaxFaults, MaxIndex, MaxPending

VARIABLE faults

\* Server 1 leads term 1 and has committed the store ids, which all servers have synced. The no-op before them is left out.
Established ==
    LET log == <<[term |-> 1, since |-> 1, holds |-> <<[voters |-> InitialVoters \X {1}, old |-> {}]>>]>>
        d == [EmptyDisk EXCEPT !.term = 1, !.vote = 1, !.log = log]
    IN  /\ node = [i \in Server |-> [Started(d, 1, 1) EXCEPT !.role = IF i = 1 THEN "leader" ELSE @]]
        /\ queue = [i \in Server |-> <<>>]
        /\ disk = [i \in Server |-> d]
        /\ snapshot = [i \in Server |-> <<>>]
        /\ led = [t \in 0..MaxTerm |-> IF t = 1 THEN [leaders |-> {<<1, 1>>}, log |-> log, commit |-> 1] ELSE NoLeader]
        /\ sent = [t \in 0..MaxTerm |-> NoMessages]
        /\ committed = log

Start == faults = 0 /\ IF "bootstrap" \in Features THEN Init ELSE Established

InRole(role, t) == {i \in Server : node[i].role = role /\ node[i].term = t}

\* A leader keeps the recorded store ids, and records the current ones of the other voters.
Targets(i) ==
    LET m == Membership(node[i])
        Voters(ids) == {IF \E v \in All(m) : v[1] = j /\ v[2] # None THEN CHOOSE v \in All(m) : v[1] = j ELSE Self(j) : j \in ids}
    IN  {[voters |-> Voters(ids), old |-> Voters(old)] :
            ids \in (SUBSET Server) \ {{}}, old \in IF "joint" \in Features /\ m.old = {} THEN {Ids(m.voters)} ELSE {{}}}

Step(i) ==
    LET n == node[i]
        leader == led[n.term]
    IN  \/ Sync(i) \/ Win(i)
        \/ i \in Candidates /\ n.term < MaxTerm /\ NoEarlyVoteIsInFlight(i) /\
            IF "prevote" \in Features THEN RequestPreVote(i) \/ WinPreVote(i) ELSE Campaign(i)
        \/ \E t \in 0..MaxTerm :
            \/ t > n.term /\ ~(InRole("candidate", t) = {} /\ led[t].leaders = {}) /\ AdoptTerm(i, t)
            \/ \E request \in sent[t].preVoteRequests : request[1] # i /\ GrantPreVote(i, t, request)
        \/ \E request \in sent[n.term].voteRequests : request[1] \in InRole("candidate", n.term) /\ Vote(i, request)
        \/ n.role = "candidate" /\ leader.leaders # {} /\ StepDown(i)
        \/ \E previous \in n.commit..Len(n.log) : \E last \in Max(previous + 1, n.matched + 1)..Len(leader.log) : Accept(i, previous, last)
        \/ \E k \in n.commit + 1..Len(n.log) : Commit(i, k) \/ ("followers commit" \in Features /\ LearnCommit(i, k))
        \/ "followers commit" \in Features /\ AckCommitted(i)
        \/ "commands" \in Features /\ Len(n.log) < MaxIndex /\ Propose(i, 1)
        \/ "changes" \in Features /\ Leads(i) /\ Len(n.log) < MaxIndex /\ \E m \in Targets(i) \ {Membership(n)} : m.voters # m.old /\ Reconfigure(i, m)
        \/ "reads" \in Features /\ ((sent[n.term].reads = <<>> /\ Read(i)) \/ Echo(i, 1))
        \/ "snapshots" \in Features /\ i \in Faulty /\
            (InstallSnapshot(i, Len(snapshot[i])) \/ \E t \in 1..n.term : \E k \in 1..led[t].commit : SaveSnapshot(i, t, k))
        \/ (n.bound = Nothing /\ LearnRepairBound(i)) \/ FinishRepair(i)

Fault(i) ==
    \/ "crashes" \in Features /\ Crash(i)
    \/ "wipes" \in Features /\ StoreIdsAreKnown(i) = TRUE /\ Wipe(i)
    \/ "corruption" \in Features /\
        \E k \in 1..Len(disk[i].log), target \in {Last(disk[i].log), <<disk[i].term, Unknown>>} :
            Corrupt(i, 0, Prefix(disk[i].log, k - 1), target)

Steps ==
    IF \E i \in Server \ Slow : queue[i] # <<>> THEN \E i \in Server \ Slow : Sync(i) /\ UNCHANGED faults
    ELSE \/ \E i \in Server : Step(i) /\ UNCHANGED faults
         \/ \E i \in Faulty : faults < MaxFaults /\ Fault(i) /\ faults' = faults + 1

WithinBounds == \A i \in Server : Len(queue[i]) <= MaxPending

\* States are equal if they differ only in messages that no candidate or leader is left to count.
MayCount(i, t) == (node[i].role = "candidate" /\ node[i].term = t) \/ ("wipes" \in Features /\ i \in Faulty)
View ==
    <<node, queue, disk, snapshot, led, committed, faults,
      [t \in 0..MaxTerm |->
          <<sent[t].preVoteRequests, sent[t].preVotes,
            {v \in sent[t].votes : MayCount(v[2], t)},
            {r \in sent[t].voteRequests : MayCount(r[1], t)},
            IF InRole("leader", t) = {} THEN <<>> ELSE <<sent[t].acks, sent[t].reads, sent[t].echoes>>>>]>>
=============================================================================
