<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.raftd</groupId>
    <artifactId>raftd-parent</artifactId>
    <version>0.7.0</version>
    <relativePath>../..</relativePath>
  </parent>

  <artifactId>raft</artifactId>
  <description>The Raft library: a core like etcd's, its flight recorder and its lab</description>

  <dependencies>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <!-- Only the compiler needs these annotations. -->
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Only for tests, which compare our codec with the classes that protoc generates from raft.proto -->
        <groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId>
        <executions><execution>
          <id>oracle</id>
          <goals><goal>generate-test</goal></goals>
          <configuration>
            <skip>${maven.test.skip}</skip>
            <protoc>${protobuf.version}</protoc>
            <cleanOutputDirectories>true</cleanOutputDirectories>
            <sourceDirectories><sourceDirectory>${project.basedir}/src/main/proto</sourceDirectory></sourceDirectories>
          </configuration>
        </execution></executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId><version>3.5.0</version>
        <executions><execution><id>sources</id><phase>${packages.phase}</phase><goals><goal>jar-no-fork</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId><version>3.12.0</version>
        <executions><execution>
          <id>javadoc</id><phase>${packages.phase}</phase>
          <goals><goal>jar</goal></goals>
          <configuration>
            <doclint>none</doclint>
            <quiet>true</quiet>
            <notimestamp>true</notimestamp>
            <detectOfflineLinks>false</detectOfflineLinks>
            <additionalJOptions><option>-J${jvm.short}</option></additionalJOptions>
            <additionalOptions><option>--no-fonts</option></additionalOptions>
          </configuration>
        </execution></executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- mvn -q -DskipTests test -pl common/raft -Dbench.raft=REGEX runs the JMH benchmarks whose names match -->
      <id>bench</id>
      <activation><property><name>bench.raft</name></property></activation>
      <properties><bench>${bench.raft}</bench><maven.test.skip>false</maven.test.skip><jmh.proc>full</jmh.proc></properties>
      <dependencies><dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId></dependency></dependencies>
      <build><plugins><plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
        <executions><execution><id>bench</id><phase>test</phase></execution></executions>
      </plugin></plugins></build>
    </profile>
  </profiles>
</project>
