package io.balsa.raft.benchmarks.node;

import io.balsa.raft.ReadPolicy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The null replication leader: writes each batch to the followers' sockets and its own file, then syncs. Commands
 * complete once a majority, counting the leader, has synced them. There are no indexes, terms or checksums, and no
 * batch waits for the acknowledgement of an earlier one.
 */
final class NullLeader implements Server {

    static final int MAX_BATCH_BYTES = 1 << 20;

    private static final long CONNECT_SECONDS = 30;
    private static final long CONNECT_RETRY_MILLIS = 50;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Proposal(byte[] command, CompletableFuture<Long> future) {}

    private record Batch(long end, List<Proposal> proposals) {}

    private final RingFile file;
    private final List<SocketChannel> followers = new ArrayList<>();
    private final Queue<Proposal> waiting = new ConcurrentLinkedQueue<>();
    private final Thread thread;
    private final Optional<Thread> syncer; // without it, the sending thread syncs
    private volatile long written;
    private volatile boolean parked;
    private volatile boolean stopped;

    private final Object lock = new Object();
    private final Deque<Batch> unanswered = new ArrayDeque<>(); // guarded by lock
    private final long[] synced; // bytes that each has on its disk, this server first; guarded by lock

    /** A leader of all the others that the setup names. */
    NullLeader(Subject subject, ServerSetup setup) throws IOException {
        file = new RingFile(setup.dir(), setup.meter());
        synced = new long[setup.ports().size()];
        for (int port : setup.ports().subList(1, setup.ports().size())) {
            SocketChannel follower = connect(port);
            follower.setOption(StandardSocketOptions.TCP_NODELAY, true);
            followers.add(follower);
            int who = followers.size();
            start("null-answers-" + who, () -> readAnswers(follower, who));
        }
        syncer = subject == Subject.NULL_EAGER ? Optional.of(start("null-sync", this::keepSyncing)) : Optional.empty();
        thread = start("null-leader", this::lead);
    }

    private static SocketChannel connect(int port) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(CONNECT_SECONDS);
        while (true) {
            try {
                return SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            } catch (ConnectException e) {
                if (System.nanoTime() - deadline > 0) {
                    throw e;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(CONNECT_RETRY_MILLIS));
            }
        }
    }

    /** The body of a thread. */
    private interface Work {
        void run() throws IOException;
    }

    private Thread start(String name, Work work) {
        Thread started = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException e) {
                        if (!stopped) {
                            throw new UncheckedIOException(e);
                        }
                    }
                },
                name);
        started.setDaemon(true);
        started.start();
        return started;
    }

    @Override
    public boolean leads() {
        return true;
    }

    @Override
    public CompletableFuture<?> propose(byte[] command) {
        if (command.length > MAX_BATCH_BYTES) {
            return CompletableFuture.failedFuture(new IllegalArgumentException(
                    "null replication takes a --payload of at most " + MAX_BATCH_BYTES + " bytes"));
        }
        CompletableFuture<Long> future = new CompletableFuture<>();
        waiting.add(new Proposal(command, future));
        // Either we see that the leader sleeps, or it sees, before it does, what we have put down.
        if (parked) {
            LockSupport.unpark(thread);
        }
        return future;
    }

    /** Null replication has no state to read, so the baseline of a read is its smallest write. */
    @Override
    public CompletableFuture<?> read(ReadPolicy policy) {
        return propose(new byte[1]);
    }

    private void lead() throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(MAX_BATCH_BYTES);
        long end = 0;
        while (!stopped) {
            List<Proposal> batch = take(buffer.clear());
            if (batch.isEmpty()) {
                parked = true;
                if (waiting.isEmpty() && !stopped) {
                    LockSupport.park(this);
                }
                parked = false;
                continue;
            }
            buffer.flip();
            end += buffer.remaining();
            synchronized (lock) {
                unanswered.add(new Batch(end, batch));
            }
            for (SocketChannel follower : followers) {
                ByteBuffer bytes = buffer.duplicate();
                while (bytes.hasRemaining()) {
                    follower.write(bytes);
                }
            }
            file.write(buffer);
            written = end;
            if (syncer.isPresent()) {
                LockSupport.unpark(syncer.get());
            } else {
                sync();
            }
        }
    }

    private void keepSyncing() throws IOException {
        long end = 0;
        while (!stopped) {
            if (end == written) {
                LockSupport.park(this);
            } else {
                end = sync();
            }
        }
    }

    private long sync() throws IOException {
        long end = written;
        file.sync();
        hasSynced(0, end);
        return end;
    }

    private List<Proposal> take(ByteBuffer into) {
        List<Proposal> taken = new ArrayList<>();
        Proposal next = waiting.peek();
        while (next != null && next.command.length <= into.remaining()) {
            into.put(next.command);
            taken.add(next);
            waiting.remove();
            next = waiting.peek();
        }
        return taken;
    }

    private void readAnswers(SocketChannel follower, int who) throws IOException {
        ByteBuffer answers = ByteBuffer.allocateDirect(1 << 10);
        while (follower.read(answers) >= 0) {
            answers.flip();
            long last = 0;
            while (answers.remaining() >= Long.BYTES) {
                last = answers.getLong();
            }
            answers.compact();
            hasSynced(who, last);
        }
    }

    /** Records a server's sync. Completes, on the calling thread, the batches that a majority has now synced. */
    private void hasSynced(int who, long bytes) {
        List<Batch> done = new ArrayList<>();
        synchronized (lock) {
            synced[who] = Math.max(synced[who], bytes);
            long[] sorted = synced.clone();
            Arrays.sort(sorted);
            long byMajority = sorted[(sorted.length - 1) / 2];
            while (!unanswered.isEmpty() && unanswered.peek().end <= byMajority) {
                done.add(unanswered.remove());
            }
        }
        for (Batch batch : done) {
            for (Proposal proposal : batch.proposals) {
                proposal.future.complete(batch.end);
            }
        }
    }

    @Override
    public void close() {
        stopped = true;
        syncer.ifPresent(LockSupport::unpark);
        LockSupport.unpark(thread);
        try {
            thread.join(TimeUnit.SECONDS.toMillis(1));
            for (SocketChannel follower : followers) {
                follower.close();
            }
            file.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
