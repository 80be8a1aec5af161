package com.example.website;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class CheckOperatorTest {

  @Test
  void operatorRecoversWhenKilledAfterEachWrite() throws IOException, InterruptedException {
    var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var classPath = System.getProperty("java.class.path");
    var check =
        new ProcessBuilder(
                "wherry", "check-operator", "scenario", "-f", "manifests", "--plan=kill",
                "--exit-on-stdin-close", "--",
                // The check starts the operator many times. These options make a start cheaper.
                java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
                "-cp", classPath, Main.class.getName())
            .redirectErrorStream(true)
            .start();

    var report = new String(check.getInputStream().readAllBytes(), UTF_8);

    assertEquals(0, check.waitFor(), report);
  }
}
