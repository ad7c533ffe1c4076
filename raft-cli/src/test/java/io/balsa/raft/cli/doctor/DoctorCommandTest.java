package io.balsa.raft.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.doctor.Doctor.Finding;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine.Command;

@DisplayName("DoctorCommandTest: The help of doctor")
class DoctorCommandTest {

    @ParameterizedTest
    @EnumSource
    @DisplayName("lists the exit code of each finding")
    void listsEachExitCode(Finding finding) {
        String[] lines = DoctorCommand.class.getAnnotation(Command.class).exitCodeList();

        assertThat(lines).anyMatch(line -> line.startsWith(finding.exitCode() + ":"));
    }
}
