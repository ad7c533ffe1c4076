/**
 * The application API: implement a {@link io.balsa.raft.StateMachine} and run it in a {@link io.balsa.raft.RaftNode}.
 *
 * <p>Most applications need only those two and:
 *
 * <ul>
 *   <li>{@link io.balsa.raft.RaftConfig} for settings, and {@link io.balsa.raft.ReadPolicy} for the consistency of
 *       reads;
 *   <li>{@link io.balsa.raft.RaftException} for failed requests, and {@link io.balsa.raft.RaftSession} to retry them
 *       safely;
 *   <li>{@link io.balsa.raft.RaftHost}, to run many groups in one process.
 * </ul>
 *
 * <p>{@link io.balsa.raft.typed} replaces byte arrays with your own types. The remaining types here are arguments,
 * results and exceptions of those above, or one of the following:
 *
 * <ul>
 *   <li><b>Advanced, for operators:</b> {@link io.balsa.raft.MembershipAdmin}, {@link io.balsa.raft.SnapshotAdmin},
 *       {@link io.balsa.raft.FeatureAdmin}, {@link io.balsa.raft.RaftStatus} and {@link io.balsa.raft.RaftHealth}, all
 *       obtained from a node.
 *   <li><b>Advanced, for applications:</b> {@link io.balsa.raft.CommandValidator}, {@link io.balsa.raft.QueryHandler},
 *       {@link io.balsa.raft.LeadershipListener}, {@link io.balsa.raft.ClusterView}, {@link io.balsa.raft.BatchStateMachine},
 *       {@link io.balsa.raft.ApplicationLevel}, {@link io.balsa.raft.StateContents} and {@link io.balsa.raft.SessionRetry}.
 *   <li><b>SPI for database adapters:</b> {@link io.balsa.raft.DurableStateMachine},
 *       {@link io.balsa.raft.RecordChanges}, {@link io.balsa.raft.RecordSink}, {@link io.balsa.raft.FileSnapshots},
 *       {@link io.balsa.raft.FileCapture} and {@link io.balsa.raft.SnapshotFiles}.
 *   <li><b>SPI for remote access:</b> {@link io.balsa.raft.SessionChannel} and {@link io.balsa.raft.ClientAddresses}.
 * </ul>
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft;
