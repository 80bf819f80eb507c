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

  <artifactId>raftd-e2e</artifactId>
  <description>The tests and benchmarks with real processes, and the checks of the whole project</description>

  <properties><maven.install.skip>true</maven.install.skip></properties>

  <dependencies>
    <!-- The tests run the programs that this module assembles. -->
    <dependency><groupId>dev.raftd</groupId><artifactId>raftd-dist</artifactId><type>pom</type><scope>test</scope></dependency>
    <dependency><groupId>dev.raftd</groupId><artifactId>common</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>dev.raftd</groupId><artifactId>raftd</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>dev.raftd</groupId><artifactId>raftctl</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId></dependency>
    <dependency><groupId>com.squareup.okhttp3</groupId><artifactId>mockwebserver3</artifactId></dependency>
    <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <executions><execution><id>default-jar</id><phase>none</phase></execution></executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
        <executions><execution>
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
