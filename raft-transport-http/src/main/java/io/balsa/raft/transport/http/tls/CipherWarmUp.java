package io.balsa.raft.transport.http.tls;

import static io.balsa.raft.transport.http.support.TransportLog.LOG;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import javax.crypto.Cipher;
import javax.crypto.KeyGenerator;

/**
 * Gets AES-GCM compiled before the traffic arrives. HotSpot uses the CPU's cipher instructions only in code that C2 has compiled,
 * which takes thousands of calls. With full TLS records, those calls would put hundreds of megabytes through plain Java code.
 */
public final class CipherWarmUp {

    static final int CALLS = 30_000;

    private static final int BLOCK_BYTES = 16;
    private static final AtomicBoolean STARTED = new AtomicBoolean();

    private CipherWarmUp() {}

    /** Starts the warm-up, unless it has already run in this JVM. It ends early if the executor is shut down. */
    public static void startOnce(ExecutorService executor) {
        if (!STARTED.getAndSet(true)) {
            executor.execute(() -> encryptSingleBlocks(executor::isShutdown));
        }
    }

    /** Returns the number of blocks that were encrypted. */
    static int encryptSingleBlocks(BooleanSupplier stopped) {
        int blocks = 0;
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            if (!cipher.getProvider().getName().equals("SunJCE")) {
                return 0; // another provider may run native code or call a hardware module
            }
            cipher.init(
                    Cipher.ENCRYPT_MODE,
                    KeyGenerator.getInstance("AES", cipher.getProvider()).generateKey());
            ByteBuffer in = ByteBuffer.allocate(BLOCK_BYTES);
            ByteBuffer out = ByteBuffer.allocate(4 * BLOCK_BYTES);
            while (blocks < CALLS && !stopped.getAsBoolean()) {
                cipher.update(in.clear(), out.clear());
                blocks++;
            }
        } catch (GeneralSecurityException | RuntimeException e) {
            LOG.debug("Cannot warm up AES-GCM; TLS reaches its full speed later", e);
        }
        return blocks;
    }
}
