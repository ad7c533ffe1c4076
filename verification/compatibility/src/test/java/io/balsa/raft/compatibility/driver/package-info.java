/** Programs that run on the jars of this build or of the latest release. They may use only the API that both have. */
package io.balsa.raft.compatibility.driver;
