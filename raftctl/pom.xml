<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.raftd</groupId>
    <artifactId>raftd-parent</artifactId>
    <version>0.7.0</version>
  </parent>

  <artifactId>raftctl</artifactId>
  <description>The command line and interactive shell</description>

  <properties>
    <!-- jdeb registers its own copy of Bouncy Castle as a security provider, which the tests must not see. -->
    <maven.test.dependency.excludes>org.vafer:jdeb</maven.test.dependency.excludes>
  </properties>

  <dependencies>
    <dependency><groupId>dev.raftd</groupId><artifactId>common</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.jline</groupId><artifactId>jline</artifactId></dependency>
    <dependency><groupId>com.squareup.okhttp3</groupId><artifactId>okhttp-jvm</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http2</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-cbor</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></dependency>
    <dependency><groupId>io.kubernetes</groupId><artifactId>client-java-proto</artifactId></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId></dependency>
    <dependency><groupId>com.squareup.okhttp3</groupId><artifactId>mockwebserver3</artifactId></dependency>
    <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId></dependency>
    <!-- Only for tests: ArchitectureTest and the tests of the generated pages need raftd's classes. This dependency also makes Maven build
         raftctl last, because it assembles the distribution. -->
    <dependency><groupId>dev.raftd</groupId><artifactId>raftd</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>dev.raftd</groupId><artifactId>raftd</artifactId><version>${project.version}</version><classifier>sim</classifier><scope>test</scope>
    </dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId></dependency>
    <!-- Only for the packaging program in src/build/java. The exclusions keep the versions of the programs' own libraries. -->
    <dependency>
      <groupId>com.google.cloud.tools</groupId><artifactId>jib-core</artifactId><version>${jib.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>com.fasterxml.jackson.core</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.vafer</groupId><artifactId>jdeb</artifactId><version>${jdeb.version}</version><scope>test</scope>
      <exclusions>
        <exclusion><groupId>org.apache.maven</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.codehaus.plexus</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.sonatype.plexus</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <finalName>raftctl</finalName>
    <resources><resource><directory>src/main/resources</directory><filtering>true</filtering></resource></resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <configuration><archive><manifest>
          <addClasspath>true</addClasspath>
          <mainClass>dev.raftd.ctl.Main</mainClass>
        </manifest></archive></configuration>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
        <executions><execution>
          <id>assemble</id><phase>package</phase>
          <goals><goal>exec</goal></goals>
          <configuration>
            <executable>${java.home}/bin/java</executable>
            <arguments>
              <argument>${jvm.short}</argument>
              <argument>-Dcross.jdk=${cross.jdk}</argument>
              <argument>${project.basedir}/src/dist/Assemble.java</argument>
              <argument>${top.dir}</argument>
              <argument>${dist.dir}</argument>
              <argument>${skip.aot}</argument>
              <argument>${output.dir}</argument>
            </arguments>
          </configuration>
        </execution><execution>
          <id>packages</id><phase>${packages.phase}</phase>
          <goals><goal>exec</goal></goals>
          <configuration>
            <executable>${java.home}/bin/java</executable>
            <classpathScope>test</classpathScope>
            <arguments>
              <argument>${jvm.short}</argument>
              <argument>-Dcross.jdk=${cross.jdk}</argument>
              <argument>-Dcross.root=${cross.root}</argument>
              <argument>-cp</argument><classpath/>
              <argument>${project.basedir}/src/build/java/dev/raftd/packaging/Packages.java</argument>
              <argument>${top.dir}</argument>
              <argument>${dist.dir}</argument>
              <argument>${project.version}</argument>
              <argument>${project.build.outputTimestamp}</argument>
            </arguments>
          </configuration>
        </execution><execution>
          <id>count-tests</id><phase>${count-tests.phase}</phase>
          <goals><goal>exec</goal></goals>
          <configuration>
            <skip>${maven.test.skip}</skip>
            <executable>bash</executable>
            <workingDirectory>${top.dir}</workingDirectory>
            <commandlineArgs>.ci/summarize --line --since ${maven.build.timestamp}</commandlineArgs>
            <!-- Failsafe judges the results. -->
            <successCodes><successCode>0</successCode><successCode>1</successCode></successCodes>
          </configuration>
        </execution></executions>
      </plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
