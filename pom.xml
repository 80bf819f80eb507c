<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.raftd</groupId>
  <artifactId>raftd-parent</artifactId>
  <version>0.7.0</version>
  <packaging>pom</packaging>
  <name>raftd / raftctl</name>
  <description>A Raft cluster you can see inside</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>common/raft</module>
    <module>common/api</module>
    <module>raftd/disk</module>
    <module>raftd/server</module>
    <module>raftd/simulation</module>
    <module>raftctl</module>
    <module>raftd/dist</module>
    <module>raftd/e2e</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- The distribution's runtime is linked from this JDK. In earlier ones, G1 can corrupt objects (JDK-8377811). -->
    <jdk.minimum>25.0.3</jdk.minimum>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-22T00:00:00Z</project.build.outputTimestamp>
    <top.dir>${maven.multiModuleProjectDirectory}</top.dir>
    <!-- the directory of each module's classes, jars and test reports -->
    <output.dir>target</output.dir>
    <dist.dir>${top.dir}/${output.dir}/dist</dist.dir>
    <!-- etcd-io/raft's public test data; if the directory does not exist, the tests use what .ci/install-tools has fetched -->
    <conformance.dir>${top.dir}/../shared/conformance/etcd-raft</conformance.dir>
    <!-- builds of earlier releases, made by .ci/build-release; tests that need one are skipped if it does not exist -->
    <releases.dir>${top.dir}/target/releases</releases.dir>
    <!-- The tests prefer the programs that .ci/install-tools has unpacked. -->
    <test.path>${top.dir}/target/tools/bin:${env.PATH}</test.path>

    <!-- Without these options, the JVM prints warnings, because protobuf, Netty and JLine use Unsafe or native code -->
    <jvm.access>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</jvm.access>
    <!-- Maven's own options, for the other short-lived JVMs of the build. Those end before the optimizing JIT compiler pays off. The file
         turns off the other collectors, because a JVM does not start if JAVA_TOOL_OPTIONS names a second one. -->
    <jvm.short>-XX:VMOptionsFile=${top.dir}/.mvn/jvm.config</jvm.short>
    <!-- With less inlining, the JIT compiler leaves more CPU time to the tests. -->
    <test.jvm>-Xmx1g -XX:+UseSerialGC -XX:FreqInlineSize=70 -XX:MaxInlineLevel=6 -XX:InlineSmallCode=600 -XX:LoopOptsCount=5 ${jvm.access}</test.jvm>
    <!-- Interrupts a test that hangs and has no @Timeout. Long enough for the slowest machine. -->
    <test.timeouts>
      junit.jupiter.execution.timeout.default = 10 m
      junit.jupiter.execution.timeout.threaddump.enabled = true
    </test.timeouts>
    <!-- Ends a JVM of the tests. JUnit's timeouts cover neither dynamic tests nor code that ignores interrupts. -->
    <test.jvmSeconds>3600</test.jvmSeconds>
    <!-- Unit tests log the errors that they provoke, so their output goes to files beside their reports. -->
    <test.quiet>true</test.quiet>
    <skip.aot>false</skip.aot>
    <!-- A JDK for Linux on another processor, for which the build makes a second distribution and its packages. -->
    <cross.jdk/>
    <!-- Debian's files for that processor. The image takes its C library and its tools from them. -->
    <cross.root>target/tools/arm64</cross.root>
    <jmh.proc>none</jmh.proc>
    <maven.test.skip>false</maven.test.skip>
    <!-- The phase of the steps that write target/packages. The profiles 'packages', 'full' and 'campaign' turn them on. -->
    <packages.phase>none</packages.phase>
    <count-tests.phase>post-integration-test</count-tests.phase>

    <!-- The default tier; the profile 'full' changes these. Short tests end before the optimizing JIT compiler pays off. -->
    <test.full>false</test.full>
    <test.excludedTags>full</test.excludedTags>
    <it.excludedTags>!smoke</it.excludedTags>
    <test.jit>-XX:TieredStopAtLevel=1</test.jit>
    <difference.operations>2000</difference.operations>

    <!-- duration of the random faults on real processes; the seed of a round to repeat -->
    <campaign.seconds>60</campaign.seconds>
    <campaign.seed/>
    <!-- faults that DiagnosisRate measures 'raftctl why' with: 'quick', 'most', 'all', or texts that their names contain -->
    <diagnosis>most</diagnosis>

    <archunit.version>1.5.1</archunit.version>
    <assertj.version>3.27.7</assertj.version>
    <aws-sdk.version>2.59.7</aws-sdk.version>
    <errorprone.version>2.54.0</errorprone.version>
    <grpc.version>1.86.0</grpc.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <jose4j.version>0.9.7</jose4j.version>
    <jetcd.version>0.8.7</jetcd.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <!-- jackson-annotations has no patch number -->
    <jackson.release>2.23</jackson.release>
    <jackson.version>${jackson.release}.1</jackson.version>
    <java-diff-utils.version>4.18</java-diff-utils.version>
    <jdeb.version>1.15</jdeb.version>
    <jib.version>0.28.1</jib.version>
    <jline.version>4.7.1</jline.version>
    <jmh.version>1.37</jmh.version>
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>6.1.3</junit.version>
    <!-- After a change, write json-rules.txt again with .ci/kubernetes-json-rules. -->
    <kubernetes-proto.version>27.0.1</kubernetes-proto.version>
    <logback.version>1.6.10</logback.version>
    <netty.version>4.2.22.Final</netty.version>
    <nullaway.version>0.14.4</nullaway.version>
    <okhttp.version>5.5.1</okhttp.version>
    <pcollections.version>5.0.0</pcollections.version>
    <picocli.version>4.7.7</picocli.version>
    <prometheus.version>1.10.0</prometheus.version>
    <protobuf.version>4.37.1</protobuf.version>
    <slf4j.version>2.0.20</slf4j.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <!-- Tests must not reach a developer's own cluster, and their JVMs have their own options. -->
    <test.clientVariables>JAVA_TOOL_OPTIONS,JDK_JAVA_OPTIONS,_JAVA_OPTIONS,ETCDCTL_ENDPOINTS,ETCDCTL_CACERT,ETCDCTL_CERT,ETCDCTL_KEY,ETCDCTL_USER,ETCDCTL_PASSWORD,ETCDCTL_INSECURE_SKIP_TLS_VERIFY,RAFTCTL_ENDPOINTS,RAFTCTL_CACERT,RAFTCTL_CERT,RAFTCTL_KEY_FILE,RAFTCTL_USER,RAFTCTL_PASSWORD,RAFTCTL_INSECURE_SKIP_TLS_VERIFY</test.clientVariables>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>dev.raftd</groupId><artifactId>raft</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.raftd</groupId><artifactId>common</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.raftd</groupId><artifactId>raftd-disk</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.raftd</groupId><artifactId>raftd</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.raftd</groupId><artifactId>raftd-sim</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.raftd</groupId><artifactId>raftctl</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.raftd</groupId><artifactId>raftd-dist</artifactId><version>${project.version}</version><type>pom</type></dependency>
      <dependency><groupId>dev.raftd</groupId><artifactId>common</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>dev.raftd</groupId><artifactId>raftd</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>dev.raftd</groupId><artifactId>raftctl</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>${errorprone.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>com.squareup.okhttp3</groupId><artifactId>okhttp-jvm</artifactId><version>${okhttp.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>io.github.java-diff-utils</groupId><artifactId>java-diff-utils</artifactId><version>${java-diff-utils.version}</version></dependency>
      <dependency><groupId>io.kubernetes</groupId><artifactId>client-java-proto</artifactId><version>${kubernetes-proto.version}</version></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId><version>${netty.version}</version></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http2</artifactId><version>${netty.version}</version></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId><version>${netty.version}</version></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-unix-common</artifactId><version>${netty.version}</version></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><version>${netty.version}</version><classifier>linux-x86_64</classifier></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><version>${netty.version}</version><classifier>linux-aarch_64</classifier></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-core</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><version>${pcollections.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId><version>${jose4j.version}</version></dependency>
      <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>${snakeyaml.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>annotations</artifactId><version>${aws-sdk.version}</version><scope>provided</scope></dependency>
      <!-- The SDK sends its requests through OkHttp, and raftd uses no native library, no ARN as a bucket and no stream of events. -->
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${aws-sdk.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>annotations</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>arns</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>crt-core</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>eventstream</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>http-auth-aws-eventstream</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${aws-sdk.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>annotations</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>arns</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>crt-core</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>eventstream</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>http-auth-aws-eventstream</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>${junit.version}</version><scope>test</scope></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version><scope>test</scope></dependency>
      <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><version>${jetcd.version}</version><scope>test</scope></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId><version>${grpc.version}</version><scope>test</scope></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId><version>${grpc.version}</version><scope>test</scope></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId><version>${grpc.version}</version><scope>test</scope></dependency>
      <dependency><groupId>com.squareup.okhttp3</groupId><artifactId>mockwebserver3</artifactId><version>${okhttp.version}</version><scope>test</scope></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>${archunit.version}</version><scope>test</scope></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version><scope>test</scope></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version><scope>test</scope></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId></dependency>
  </dependencies>

  <build>
    <outputDirectory>${project.basedir}/${output.dir}/classes</outputDirectory>
    <testOutputDirectory>${project.basedir}/${output.dir}/test-classes</testOutputDirectory>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version>
          <configuration><outputDirectory>${output.dir}</outputDirectory></configuration>
          <executions><execution>
            <!-- A module binds this to a phase if other modules use its fixtures. Maven resolves the jar even if it skips the tests. -->
            <id>fixtures</id><phase>none</phase>
            <goals><goal>test-jar</goal></goals>
            <configuration><skip>false</skip><excludes><exclude>releases/**</exclude></excludes></configuration>
          </execution></executions>
        </plugin>
        <plugin>
          <!-- copies the jars that the manifests of raftd and raftctl refer to -->
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
          <executions><execution>
            <id>lib</id><phase>prepare-package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <overWriteReleases>true</overWriteReleases>
              <outputDirectory>${output.dir}/lib</outputDirectory>
            </configuration>
          </execution></executions>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId><version>5.1.14</version></plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version>
          <executions><execution>
            <!-- the 'bench' profile of a module binds this to a phase -->
            <id>bench</id><phase>none</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <classpathScope>test</classpathScope>
              <commandlineArgs>${jvm.access} -cp %classpath org.openjdk.jmh.Main ${bench}</commandlineArgs>
            </configuration>
          </execution></executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version>
          <configuration>
            <proc>none</proc>
            <parameters>true</parameters>
          </configuration>
          <executions>
            <!-- JMH's annotation processor generates the code that runs the benchmarks; the profiles 'bench' and 'lint' turn it on -->
            <execution><id>default-testCompile</id><configuration><proc>${jmh.proc}</proc></configuration></execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version>
          <configuration>
            <properties><configurationParameters>${test.timeouts}</configurationParameters></properties>
            <forkedProcessTimeoutInSeconds>${test.jvmSeconds}</forkedProcessTimeoutInSeconds>
            <argLine>${test.jvm} ${test.jit}</argLine>
            <environmentVariables><PATH>${test.path}</PATH></environmentVariables>
            <excludedEnvironmentVariables>${test.clientVariables}</excludedEnvironmentVariables>
            <excludedGroups>${test.excludedTags}</excludedGroups>
            <forkCount>1C</forkCount>
            <redirectTestOutputToFile>${test.quiet}</redirectTestOutputToFile>
            <reportsDirectory>${output.dir}/surefire-reports</reportsDirectory>
            <trimStackTrace>false</trimStackTrace>
            <systemPropertyVariables>
              <conformance.dir>${conformance.dir}</conformance.dir>
              <full>${test.full}</full>
              <releases.dir>${releases.dir}</releases.dir>
              <slf4j.internal.verbosity>ERROR</slf4j.internal.verbosity>
              <top.dir>${top.dir}</top.dir>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <!-- Runs the *IT classes, which test the programs of the distribution. -->
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId><version>3.7.0</version>
          <configuration>
            <properties><configurationParameters>${test.timeouts}</configurationParameters></properties>
            <forkedProcessTimeoutInSeconds>${test.jvmSeconds}</forkedProcessTimeoutInSeconds>
            <argLine>${test.jvm} -XX:TieredStopAtLevel=1</argLine>
            <environmentVariables><PATH>${test.path}</PATH></environmentVariables>
            <excludedEnvironmentVariables>${test.clientVariables}</excludedEnvironmentVariables>
            <reportsDirectory>${output.dir}/failsafe-reports</reportsDirectory>
            <summaryFile>${output.dir}/failsafe-reports/failsafe-summary.xml</summaryFile>
            <trimStackTrace>false</trimStackTrace>
            <systemPropertyVariables>
              <campaign.seconds>${campaign.seconds}</campaign.seconds>
              <campaign.seed>${campaign.seed}</campaign.seed>
              <diagnosis>${diagnosis}</diagnosis>
              <difference.operations>${difference.operations}</difference.operations>
              <full>${test.full}</full>
              <raftd.dist>${dist.dir}</raftd.dist>
              <skip.aot>${skip.aot}</skip.aot>
              <releases.dir>${releases.dir}</releases.dir>
              <slf4j.internal.verbosity>ERROR</slf4j.internal.verbosity>
              <top.dir>${top.dir}</top.dir>
            </systemPropertyVariables>
          </configuration>
          <executions>
            <execution>
              <id>alone</id><goals><goal>integration-test</goal></goals>
              <configuration>
                <excludedGroups>!alone | ${it.excludedTags}</excludedGroups>
                <!-- A class may have tests in both executions. -->
                <reportNameSuffix>alone</reportNameSuffix>
              </configuration>
            </execution>
            <execution>
              <!-- These tests wait for timeouts half of the time, so two of them run at once. 'verify' checks both executions. -->
              <id>side-by-side</id><goals><goal>integration-test</goal><goal>verify</goal></goals>
              <configuration><forkCount>2</forkCount><excludedGroups>alone | ${it.excludedTags}</excludedGroups></configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId><version>3.8.0</version>
        <executions><execution>
          <id>versions</id>
          <goals><goal>enforce</goal></goals>
          <configuration><rules>
            <requireMavenVersion>
              <version>[3.10,)</version>
              <message>This is Maven ${maven.version}; install Maven 3.10 or newer.</message>
            </requireMavenVersion>
            <requireJavaVersion>
              <version>[${jdk.minimum},)</version>
              <message>Maven runs on Java ${java.version}; set JAVA_HOME to a JDK ${jdk.minimum} or newer.</message>
            </requireJavaVersion>
            <dependencyConvergence/>
            <!-- Convergence compares neither the artifacts of one library nor the modules, which share lib/. -->
            <bannedDependencies>
              <message>All modules must use Jackson ${jackson.version}; take its versions from jackson-bom in the parent pom.</message>
              <excludes><exclude>com.fasterxml.jackson.*</exclude></excludes>
              <includes>
                <include>com.fasterxml.jackson.*:*:[${jackson.version}]</include>
                <include>com.fasterxml.jackson.core:jackson-annotations:[${jackson.release}]</include>
              </includes>
            </bannedDependencies>
          </rules></configuration>
        </execution></executions>
      </plugin>
      <plugin>
        <!-- Lists the libraries of all modules. The packaging program adds what does not come from Maven. -->
        <groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId><version>2.9.3</version><inherited>false</inherited>
        <executions><execution>
          <id>libraries</id><phase>${packages.phase}</phase>
          <goals><goal>makeAggregateBom</goal></goals>
          <configuration>
            <projectType>application</projectType>
            <includeProvidedScope>false</includeProvidedScope>
            <outputFormat>json</outputFormat>
            <outputName>libraries.cdx</outputName>
            <skipAttach>true</skipAttach>
            <excludeArtifactId><id>raftd-dist</id><id>raftd-e2e</id></excludeArtifactId>
          </configuration>
        </execution></executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.12.0</version>
        <configuration>
          <!-- the index of clean files does not detect changes of eclipse.xml -->
          <upToDateChecking><enabled>false</enabled></upToDateChecking>
          <java>
            <includes><include>src/*/java/**/*.java</include><include>src/assembly/*.java</include></includes>
            <eclipse><file>${top.dir}/.mvn/format/eclipse.xml</file></eclipse>
            <removeUnusedImports/>
            <trimTrailingWhitespace/>
            <endWithNewline/>
          </java>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><inherited>false</inherited>
        <executions>
          <execution><id>lib</id><phase>none</phase></execution>
          <execution>
            <!-- Assemble.java compiles picocli again, so that the programs start faster -->
            <id>sources</id><phase>prepare-package</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <artifactItems><artifactItem>
                <groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version><classifier>sources</classifier>
              </artifactItem></artifactItems>
              <outputDirectory>${top.dir}/target/sources</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <!-- Only here: the goal resolves the fixtures of other modules, which 'mvn compile' does not build. -->
            <id>announce</id><phase>initialize</phase><inherited>false</inherited>
            <goals><goal>exec</goal></goals>
            <configuration><executable>echo</executable><commandlineArgs>Building raftd and raftctl</commandlineArgs></configuration>
          </execution>
          <execution>
            <!-- Links the runtime on the processor that javac leaves idle. If that fails, the step 'assemble' of raftd/dist reports why. -->
            <id>prepare-distribution</id><phase>package</phase><inherited>false</inherited>
            <goals><goal>exec</goal></goals>
            <configuration>
              <async>true</async>
              <executable>${java.home}/bin/java</executable>
              <arguments>
                <argument>${jvm.short}</argument>
                <argument>${top.dir}/raftd/dist/src/assembly/Assemble.java</argument>
                <argument>${top.dir}</argument>
                <argument>${dist.dir}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>conformance-dir</id>
      <activation><property><name>env.CONFORMANCE_DIR</name></property></activation>
      <properties><conformance.dir>${env.CONFORMANCE_DIR}</conformance.dir></properties>
    </profile>
    <profile>
      <!-- The output of a program is visible with -q, unlike Maven's own. -->
      <id>progress</id>
      <activation><file><exists>src/test/java</exists></file></activation>
      <build><plugins><plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
        <executions><execution>
          <id>announce-tests</id><phase>generate-test-sources</phase>
          <goals><goal>exec</goal></goals>
          <configuration>
            <skip>${maven.test.skip}</skip>
            <executable>echo</executable><commandlineArgs>Testing ${project.artifactId}</commandlineArgs>
          </configuration>
        </execution></executions>
      </plugin></plugins></build>
    </profile>
    <profile>
      <!-- -DskipTests also skips the compilation of the tests. -->
      <id>no-checks</id>
      <activation><property><name>skipTests</name><value>true</value></property></activation>
      <properties><maven.test.skip>true</maven.test.skip></properties>
    </profile>
    <profile>
      <!-- Only for .ci/quick, which prepares target/quick: compiles the classes that are missing there, and one test. -->
      <id>quick</id>
      <properties>
        <output.dir>target/quick</output.dir>
        <maven.compiler.useIncrementalCompilation>false</maven.compiler.useIncrementalCompilation>
        <count-tests.phase>none</count-tests.phase>
        <enforcer.skip>true</enforcer.skip>
        <skip.aot>true</skip.aot>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
      </properties>
      <build><plugins><plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
        <executions><execution>
          <id>default-testCompile</id>
          <configuration>
            <testIncludes><testInclude>**/${quick.test}.java</testInclude></testIncludes>
            <!-- javac compiles the fixtures that the test uses, in whichever module they are. -->
            <compilerArgs><arg>--source-path</arg><arg>${quick.sources}</arg></compilerArgs>
          </configuration>
        </execution></executions>
      </plugin></plugins></build>
    </profile>
    <profile>
      <!-- .ci/lint uses this. It checks the format, and javac's warnings. Error Prone checks all Java files except those in
           .mvn/lint/exempt.txt. NullAway checks the same files, but no tests. -->
      <id>lint</id>
      <properties>
        <jmh.proc>full</jmh.proc>
        <!-- These checks ask for Error Prone's annotations or for Guava, which would become dependencies of the library. -->
        <errorprone.dependent>-Xep:AnnotateFormatMethod:OFF -Xep:DoNotCallSuggester:OFF -Xep:ImmutableEnumChecker:OFF -Xep:InlineMeSuggester:OFF -Xep:StringSplitter:OFF</errorprone.dependent>
        <!-- Every write to a Netty channel returns a future, a comment may describe only a parameter, and single-file programs have no package. -->
        <errorprone.noisy>-Xep:DefaultPackage:OFF -Xep:FutureReturnValueIgnored:OFF -Xep:MissingSummary:OFF</errorprone.noisy>
        <!-- The path is relative to the module, because javac splits this argument at spaces. -->
        <errorprone>-Xplugin:ErrorProne @target/exempt.args ${errorprone.dependent} ${errorprone.noisy}</errorprone>
        <!-- picocli sets the fields that have these annotations. -->
        <nullaway.injected>picocli.CommandLine.ArgGroup,picocli.CommandLine.Mixin,picocli.CommandLine.Option,picocli.CommandLine.Parameters,picocli.CommandLine.ParentCommand,picocli.CommandLine.Spec</nullaway.injected>
        <nullaway>-Xep:NullAway:ERROR -Xep:RequireExplicitNullMarking:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:ExcludedFieldAnnotations=${nullaway.injected}</nullaway>
      </properties>
      <dependencies>
        <!-- No code uses this. It changes the class path, so that Maven compiles and checks the classes of another build again. -->
        <dependency>
          <groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version><scope>provided</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
      <build><plugins>
        <plugin>
          <groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId>
          <executions><execution><id>format</id><phase>validate</phase><goals><goal>check</goal></goals></execution></executions>
        </plugin>
        <plugin>
          <!-- Programs that run from their source are also compiled with the tests, so that Error Prone checks them. -->
          <groupId>org.codehaus.mojo</groupId><artifactId>build-helper-maven-plugin</artifactId><version>3.9.1</version>
          <executions><execution>
            <id>build-programs</id>
            <goals><goal>add-test-source</goal></goals>
            <configuration><sources><source>src/build/java</source><source>src/assembly</source><source>src/example/java</source></sources></configuration>
          </execution></executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
          <executions><execution>
            <id>exempt-files</id><phase>initialize</phase>
            <goals><goal>run</goal></goals>
            <configuration><target>
              <exec executable="bash" outputproperty="exempt" logError="true" failonerror="true">
                <arg file="${top.dir}/.ci/exempt-files"/><arg value="--regex"/>
              </exec>
              <echo file="${project.build.directory}/exempt.args" message="-XepExcludedPaths:.*/(target/generated-.*|${exempt})"/>
            </target></configuration>
          </execution></executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
          <configuration>
            <!-- Error Prone needs javac's internals, which only a JVM of its own opens. -->
            <fork>true</fork>
            <executable>${java.home}/bin/javac</executable>
            <showWarnings>true</showWarnings>
            <failOnWarning>true</failOnWarning>
            <compilerArgs>
              <arg>-J${jvm.short}</arg>
              <!-- javac would start with a heap of 8 MiB. -->
              <arg>-J-Xms256m</arg>
              <!-- Disabled warnings: processing, because no annotation processor handles our annotations; classfile, because libraries use
                   optional annotations; path, because raftd.jar's manifest refers to jars that are next to it only in the distribution;
                   serial and fallthrough, because the classes that protoc generates cause them (Error Prone finds a fall-through in ours) -->
              <arg>-Xlint:all,-processing,-classfile,-path,-serial,-fallthrough</arg>
              <arg>-XDcompilePolicy=simple</arg>
              <arg>--should-stop=ifError=FLOW</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
              <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
              <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
            </compilerArgs>
            <annotationProcessorPaths>
              <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
            </annotationProcessorPaths>
          </configuration>
          <executions>
            <execution>
              <id>default-compile</id>
              <configuration>
                <compilerArgs combine.children="append"><arg>${errorprone} ${nullaway}</arg></compilerArgs>
                <annotationProcessorPaths combine.children="append">
                  <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
                </annotationProcessorPaths>
              </configuration>
            </execution>
            <execution>
              <id>default-testCompile</id>
              <configuration>
                <compilerArgs combine.children="append"><arg>${errorprone}</arg></compilerArgs>
                <annotationProcessorPaths combine.children="append">
                  <path><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></path>
                </annotationProcessorPaths>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins></build>
    </profile>
    <profile>
      <!-- writes the tarball, the Debian package, the image, the chart, the library's jars and the SBOM to target/packages -->
      <id>packages</id>
      <properties><packages.phase>package</packages.phase></properties>
    </profile>
    <profile>
      <!-- all tests, the random ones at their full size -->
      <id>full</id>
      <properties>
        <test.full>true</test.full>
        <test.excludedTags>nothing</test.excludedTags>
        <it.excludedTags>nothing</it.excludedTags>
        <test.jit/>
        <packages.phase>package</packages.phase>
        <difference.operations>20000</difference.operations>
      </properties>
    </profile>
    <profile>
      <!-- With 'full': the tests that have the tag 'gate', and the random tests again. -->
      <id>gate</id>
      <properties>
        <test.excludedTags>!(gate | random)</test.excludedTags>
        <it.excludedTags>!(gate | random)</it.excludedTags>
        <packages.phase>none</packages.phase>
      </properties>
    </profile>
    <profile>
      <!-- Tests that -Dtest names run whatever their tags are, and show their output. -->
      <id>named-tests</id>
      <activation><property><name>test</name></property></activation>
      <properties><test.excludedTags>nothing</test.excludedTags><test.quiet>false</test.quiet></properties>
    </profile>
    <profile>
      <!-- The same for -Dit.test, which also omits the unit tests. -->
      <id>named-integration-tests</id>
      <activation><property><name>it.test</name></property></activation>
      <properties>
        <test.excludedTags>nothing</test.excludedTags>
        <it.excludedTags>nothing</it.excludedTags>
        <test.jvmSeconds>86400</test.jvmSeconds>
        <test>none</test>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
      </properties>
    </profile>
    <profile>
      <!-- 'full', ten minutes of random faults, and all faults of DiagnosisRate -->
      <id>campaign</id>
      <properties>
        <test.full>true</test.full>
        <test.excludedTags>nothing</test.excludedTags>
        <it.excludedTags>nothing</it.excludedTags>
        <test.jit/>
        <packages.phase>package</packages.phase>
        <difference.operations>20000</difference.operations>
        <campaign.seconds>600</campaign.seconds>
        <diagnosis>all</diagnosis>
        <test.jvmSeconds>14400</test.jvmSeconds>
        <it.test>*IT,DiagnosisRate</it.test>
      </properties>
    </profile>
    <profile>
      <!-- only DiagnosisRate -->
      <id>diagnosis</id>
      <activation><property><name>diagnosis</name></property></activation>
      <properties>
        <test>none</test>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
        <test.jvmSeconds>14400</test.jvmSeconds>
        <it.excludedTags>nothing</it.excludedTags>
        <it.test>DiagnosisRate</it.test>
      </properties>
    </profile>
  </profiles>
</project>
