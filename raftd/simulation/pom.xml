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

  <artifactId>raftd-sim</artifactId>
  <description>Whole clusters in one thread and in virtual time, for 'raftd simulate'</description>

  <dependencies>
    <dependency><groupId>dev.raftd</groupId><artifactId>raftd</artifactId></dependency>
    <dependency><groupId>dev.raftd</groupId><artifactId>common</artifactId><type>test-jar</type></dependency>
    <!-- OldBugsTest runs tests of the daemon. -->
    <dependency><groupId>dev.raftd</groupId><artifactId>raftd</artifactId><type>test-jar</type></dependency>
  </dependencies>

  <build><finalName>raftd-sim</finalName></build>
</project>
