package io.balsa.raft.internal.shared.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeptResultTest {

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 4095, 4096, 4097, 8192, 10_000})
    void aFingerprintIsTheLengthAndChecksumOfTheRemainingBytes(int length) {
        byte[] around = new byte[length + 10];
        new Random(length).nextBytes(around);
        ByteBuffer command = ByteBuffer.wrap(around, 3, length).asReadOnlyBuffer();
        CRC32C crc = new CRC32C();
        crc.update(around, 3, length);

        long fingerprint = KeptResult.fingerprintOf(command);

        assertThat(fingerprint).isEqualTo((long) length << Integer.SIZE | crc.getValue());
        assertThat(command.position()).isEqualTo(3);
    }
}
