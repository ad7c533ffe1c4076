package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.load.LoadKind;
import io.balsa.raft.benchmarks.report.Setting;

/**
 * A closed-loop load on hosts with many groups.
 *
 * @param busyGroups how many of the groups get commands
 * @param concurrency the commands outstanding in total; raised to one per busy group
 */
record GroupLoad(int groups, int busyGroups, int concurrency, LoadKind kind, int payloadBytes) {

    GroupLoad {
        concurrency = Math.max(concurrency, busyGroups);
    }

    boolean leavesGroupsIdle() {
        return busyGroups < groups;
    }

    LoadOrder order() {
        return LoadOrder.of(kind, concurrency, payloadBytes);
    }

    Setting setting() {
        Setting size = Setting.of("groups", groups);
        return (leavesGroupsIdle() ? size.and("busy groups", busyGroups) : size)
                .and("concurrency", concurrency)
                .and("load", kind.toString());
    }
}
