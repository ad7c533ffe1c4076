package io.balsa.raft.benchmarks.peers;

import io.balsa.raft.benchmarks.load.CoordinationClient;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.curator.utils.ZKPaths;

/** A ZooKeeper session, used through Curator's standard recipes: {@link InterProcessMutex} and {@link CuratorCache}. */
final class CuratorClient implements CoordinationClient {

    private static final String LOCK = "/lock";
    private static final String KEY = "/key";

    private final CuratorFramework curator;
    private final Mutex mutex;

    /** Exposes the sequence number of the holder's node, which serves as the token. */
    private static final class Mutex extends InterProcessMutex {

        Mutex(CuratorFramework curator) {
            super(curator, LOCK);
        }

        long sequence() {
            return Long.parseLong(ZKPaths.extractSequentialSuffix(getLockPath()));
        }
    }

    CuratorClient(String address) {
        curator = CuratorFrameworkFactory.builder()
                .connectString(address)
                .retryPolicy(new ExponentialBackoffRetry(1000, 3))
                .ensembleTracker(false) // stays with the given server
                .defaultData(new byte[0]) // in place of the host's address, which needs a name lookup
                .build();
        curator.start();
        // A persistent parent: Curator would create a container, whose removal resets the sequence numbers.
        call(() -> curator.create().orSetData().forPath(LOCK));
        call(() -> curator.create().orSetData().forPath(KEY));
        mutex = new Mutex(curator);
    }

    @Override
    public Held lock() {
        return call(() -> {
            mutex.acquire();
            return new Held(mutex.sequence(), this::release);
        });
    }

    private void release() {
        call(() -> {
            mutex.release();
            return true;
        });
    }

    @Override
    public void write(String value) {
        call(() -> curator.setData().forPath(KEY, value.getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public Runnable watch(Consumer<String> onValue) {
        CuratorCache cache = CuratorCache.build(curator, KEY, CuratorCache.Options.SINGLE_NODE_CACHE);
        cache.listenable()
                .addListener(CuratorCacheListener.builder()
                        .forCreatesAndChanges(
                                (before, node) -> onValue.accept(new String(node.getData(), StandardCharsets.UTF_8)))
                        .build());
        cache.start();
        return cache::close;
    }

    private static <T> T call(Callable<T> request) {
        try {
            return request.call();
        } catch (Exception e) {
            throw new IllegalStateException("a ZooKeeper request failed: " + e, e);
        }
    }

    @Override
    public void close() {
        curator.close();
    }
}
