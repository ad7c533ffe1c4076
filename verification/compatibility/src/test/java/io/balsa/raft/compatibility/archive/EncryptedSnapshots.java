package io.balsa.raft.compatibility.archive;

import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.Storage;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.concurrent.Callable;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * A storage that encrypts snapshots with AES-CTR, which keeps sizes and offsets. Dynamic proxies forward everything else, so
 * the checksum is that of the encrypted bytes.
 */
public final class EncryptedSnapshots {

    private static final int BLOCK_BYTES = 16;

    private interface Around {
        Object run(String method, Object[] arguments, Callable<Object> call) throws Exception;
    }

    private EncryptedSnapshots() {}

    static Storage encrypting(Storage storage) {
        return intercept(Storage.class, storage, (method, arguments, call) -> switch (method) {
            case "beginSnapshot" -> encrypting((SnapshotSink) call.call(), (LogPosition) arguments[0]);
            case "receiveSnapshot" -> encrypting((SnapshotSink) call.call(), ((SnapshotInfo) arguments[0]).last());
            case "openSnapshot" ->
                storage.openSnapshot((LogPosition) arguments[0]).map(EncryptedSnapshots::decrypting);
            default -> call.call();
        });
    }

    private static SnapshotSink encrypting(SnapshotSink sink, LogPosition snapshot) {
        return intercept(SnapshotSink.class, sink, (method, arguments, call) -> {
            if (method.equals("write")) {
                arguments[0] = ByteBuffer.wrap(crypt(snapshot, sink.position(), (ByteBuffer) arguments[0]));
            }
            return call.call();
        });
    }

    private static SnapshotSource decrypting(SnapshotSource source) {
        return intercept(SnapshotSource.class, source, (method, arguments, call) -> {
            Object result = call.call();
            if (method.equals("read")) {
                ByteBuffer into = (ByteBuffer) arguments[1];
                int start = into.position() - (int) result;
                into.put(start, crypt(source.info().last(), (long) arguments[0], into.slice(start, (int) result)));
            }
            return result;
        });
    }

    private static byte[] crypt(LogPosition snapshot, long position, ByteBuffer bytes) throws GeneralSecurityException {
        byte[] counter = ByteBuffer.allocate(BLOCK_BYTES)
                .putLong(snapshot.index())
                .putLong(position / BLOCK_BYTES)
                .array();
        Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
        cipher.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(new byte[BLOCK_BYTES], "AES"), new IvParameterSpec(counter));
        cipher.update(new byte[(int) (position % BLOCK_BYTES)]);
        byte[] input = new byte[bytes.remaining()];
        bytes.get(input);
        return cipher.doFinal(input);
    }

    private static <T> T intercept(Class<T> type, T target, Around around) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    try {
                        return around.run(method.getName(), arguments, () -> method.invoke(target, arguments));
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
